"""Trains a tiny BERT with the Trainer, and saves the best model. Continues from a checkpoint only with --resume."""

import os
import sys
import time

import torch
from transformers import (
    BertConfig,
    BertForSequenceClassification,
    Trainer,
    TrainerCallback,
    TrainingArguments,
    set_seed,
)


class Progress(TrainerCallback):
    def on_train_begin(self, args, state, control, **kwargs):
        print(f"starts at step {state.global_step}")

    def on_step_begin(self, args, state, control, **kwargs):
        time.sleep(float(os.environ.get("STEP_SECONDS", "1")))

    def on_save(self, args, state, control, **kwargs):
        print(f"saved step {state.global_step}")


set_seed(0)
# The rounding of sums depends on the number of threads.
torch.set_num_threads(1)
texts = torch.randint(1, 32, (64, 8))
config = BertConfig(vocab_size=32, hidden_size=16, num_hidden_layers=1, num_attention_heads=2, intermediate_size=32)
trainer = Trainer(
    model=BertForSequenceClassification(config),
    args=TrainingArguments(
        output_dir="out",
        use_cpu=True,
        num_train_epochs=11,
        learning_rate=0.005,
        eval_strategy="epoch",
        save_strategy="epoch",
        save_total_limit=2,
        load_best_model_at_end=True,
        logging_steps=2,
        report_to="tensorboard",
        disable_tqdm=True,
    ),
    train_dataset=[{"input_ids": text, "label": int(text[0] < 16)} for text in texts],
    # The labels are the opposite, so the first checkpoint stays the best while later ones are deleted.
    eval_dataset=[{"input_ids": text, "label": int(text[0] >= 16)} for text in texts],
    callbacks=[Progress()],
)
trainer.train(resume_from_checkpoint="--resume" in sys.argv)
trainer.save_model("best")

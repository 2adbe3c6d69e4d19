"""Hugging Face's Trainer by the recipe."""

import hashlib
import os
import time

import gpumesh
import torch
import transformers


class Progress(transformers.TrainerCallback):
    def on_train_begin(self, args, state, control, **kwargs):
        print(f"starts at step {state.global_step}")

    def on_step_end(self, args, state, control, **kwargs):
        time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
        print(f"took step {state.global_step}")


transformers.set_seed(0)
# The rounding of sums depends on the number of threads.
torch.set_num_threads(1)
texts = torch.randint(1, 32, (64, 8))
config = transformers.BertConfig(vocab_size=32, hidden_size=16, num_hidden_layers=1, num_attention_heads=2)
trainer = transformers.Trainer(
    model=transformers.BertForSequenceClassification(config),
    args=transformers.TrainingArguments("out", max_steps=30, lr_scheduler_type="constant", disable_tqdm=True),
    train_dataset=[{"input_ids": text, "label": int(text[0] < 16)} for text in texts],
    callbacks=[Progress(), gpumesh.trainer_callback()],
)
trainer.train(resume_from_checkpoint=gpumesh.last_checkpoint("out"))
flat = torch.nn.utils.parameters_to_vector(trainer.model.parameters()).detach()
torch.save(flat, "out/final.pt")
print(f"FINAL step {trainer.state.global_step} weights {hashlib.sha256(flat.numpy().tobytes()).hexdigest()}")

"""Hugging Face's Trainer by the recipe, on two ranks."""

import hashlib
import os
import time

import gpumesh
import torch
import transformers


class Progress(transformers.TrainerCallback):
    def on_train_begin(self, args, state, control, **kwargs):
        if state.is_world_process_zero:
            print(f"starts at step {state.global_step}")

    def on_step_end(self, args, state, control, **kwargs):
        time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
        if state.is_world_process_zero:
            print(f"took step {state.global_step}")


transformers.set_seed(0)
# The rounding of sums depends on the number of threads.
torch.set_num_threads(1)
texts = torch.randint(1, 32, (64, 8))
config = transformers.BertConfig(vocab_size=32, hidden_size=16, num_hidden_layers=1, num_attention_heads=2)
arguments = transformers.TrainingArguments(
    "out",
    max_steps=30,
    per_device_train_batch_size=4,
    lr_scheduler_type="constant",
    dataloader_num_workers=2,
    disable_tqdm=True,
)
assert arguments.world_size == 2, "each rank would train alone"
trainer = transformers.Trainer(
    model=transformers.BertForSequenceClassification(config),
    args=arguments,
    train_dataset=[{"input_ids": text, "label": int(text[0] < 16)} for text in texts],
    callbacks=[Progress(), gpumesh.trainer_callback()],
)
trainer.train(resume_from_checkpoint=gpumesh.last_checkpoint("out"))
if trainer.is_world_process_zero():
    flat = torch.nn.utils.parameters_to_vector(trainer.model.parameters()).detach()
    torch.save(flat, "out/final.pt")
    print(f"FINAL step {trainer.state.global_step} weights {hashlib.sha256(flat.numpy().tobytes()).hexdigest()}")

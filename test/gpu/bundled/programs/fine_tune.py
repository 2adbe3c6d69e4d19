"""Trains GPT-2 with Hugging Face's Trainer. With --large it has 355M parameters, and saves 4 GB each 50 steps."""

import statistics
import time

import torch
import transformers
from progress import arguments, options, report_model, report_step

WARM_UP_STEPS = 5
is_large = "--large" in arguments
step_seconds = []


class Progress(transformers.TrainerCallback):
    def on_train_begin(self, args, state, control, **kwargs):
        print("starts at step", state.global_step, flush=True)

    def on_step_begin(self, args, state, control, **kwargs):
        self.began = time.perf_counter()

    def on_step_end(self, args, state, control, **kwargs):
        torch.cuda.synchronize()
        step_seconds.append(time.perf_counter() - self.began)
        report_step(state.global_step)
        if timed := step_seconds[WARM_UP_STEPS:]:
            print(f"mean of {len(timed)} steps: {statistics.fmean(timed):.5f} s", flush=True)


transformers.set_seed(1, deterministic=True)
layers, width, batch, tokens = (24, 1024, 16, 512) if is_large else (2, 128, 4, 32)
with torch.device("cuda"):
    model = transformers.GPT2LMHeadModel(transformers.GPT2Config(n_layer=layers, n_embd=width, n_head=width // 64))
texts = torch.randint(model.config.vocab_size, (options.steps * batch, tokens))
transformers.Trainer(
    model=model,
    args=transformers.TrainingArguments(
        output_dir="out",
        max_steps=options.steps,
        per_device_train_batch_size=batch,
        bf16=True,
        save_strategy="steps" if is_large else "no",
        save_steps=50,
        save_total_limit=2,
        disable_tqdm=True,
    ),
    train_dataset=[{"input_ids": text, "labels": text} for text in texts],
    callbacks=[Progress()],
).train(resume_from_checkpoint="--resume" in arguments)
report_model(model)

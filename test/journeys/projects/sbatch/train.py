"""Fits a line with Lightning. Saving, requeueing and resuming are left to Lightning's support for Slurm."""

import os
import time

import lightning as L
import torch
from torch.utils.data import DataLoader

# This step lasts until the save. Lightning can hang if its signal finds the ranks on different sides of a collective.
LONG_STEP = int(os.environ["LONG_STEP"])


class Regression(L.LightningModule):
    def __init__(self):
        super().__init__()
        self.line = torch.nn.Linear(8, 1)
        self.has_saved = False

    def report(self, event):
        weights = self.line.weight.sum().item()
        print(f"rank {self.global_rank} {event} step {self.global_step} with weights {weights}")

    def on_train_start(self):
        self.report("starts at")

    def on_save_checkpoint(self, checkpoint):
        self.has_saved = True
        self.report("saves")

    def on_train_end(self):
        self.report("ends at")

    def training_step(self, inputs):
        self.report("trains")
        time.sleep(1)
        while self.global_step == LONG_STEP and not (self.has_saved or self.trainer.ckpt_path):
            time.sleep(0.1)
        return torch.nn.functional.mse_loss(self.line(inputs), inputs.sum(dim=1, keepdim=True))

    def configure_optimizers(self):
        return torch.optim.Adam(self.parameters(), lr=0.01)


L.seed_everything(0)
trainer = L.Trainer(
    accelerator="cpu",
    strategy="ddp",
    devices=1,
    num_nodes=2,
    max_steps=30,
    enable_checkpointing=False,
    enable_progress_bar=False,
)
trainer.fit(Regression(), DataLoader(torch.randn(128, 8), batch_size=8))

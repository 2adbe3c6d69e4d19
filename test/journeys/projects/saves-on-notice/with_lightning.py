"""Lightning by the recipe, under torchrun. A stop finishes the epoch, because the loader cannot save its position."""

import hashlib
import os
import time

import gpumesh
import lightning as L
import torch
from lightning.pytorch.callbacks import ModelCheckpoint
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset


class Line(L.LightningModule):
    def __init__(self):
        super().__init__()
        self.layer = torch.nn.Linear(8, 1)
        self.points = TensorDataset(torch.randn(64, 8), torch.randn(64, 1))

    def train_dataloader(self):
        # Lightning restores no random state, so only a fixed order gives the same weights after a resume.
        return DataLoader(self.points, batch_size=8, sampler=DistributedSampler(self.points, shuffle=False), num_workers=2)

    def configure_optimizers(self):
        return torch.optim.Adam(self.layer.parameters())

    def on_train_start(self):
        self.print(f"starts at step {self.global_step}")

    def training_step(self, batch):
        time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
        self.print(f"took step {self.global_step + 1}")
        return torch.nn.functional.mse_loss(self.layer(batch[0]), batch[1])


L.seed_everything(0)
model = Line()
trainer = L.Trainer(
    strategy="ddp",
    devices=int(os.environ["LOCAL_WORLD_SIZE"]),
    num_nodes=int(os.environ["GROUP_WORLD_SIZE"]),
    callbacks=[ModelCheckpoint(dirpath="out"), gpumesh.lightning_callback("out")],
    max_epochs=6,
    logger=False,
    enable_progress_bar=False,
)
trainer.fit(model, ckpt_path=gpumesh.last_checkpoint("out"))
if trainer.is_global_zero:
    weights = model.layer.weight.detach()
    torch.save(weights, "out/final.pt")
    print(f"FINAL step {trainer.global_step} weights {hashlib.sha256(weights.numpy().tobytes()).hexdigest()}")

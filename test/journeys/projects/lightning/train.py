"""Fits a small network with Lightning, and continues from out/last.ckpt."""

import os
import time

import lightning as L
import torch
from lightning.pytorch.callbacks import ModelCheckpoint
from model import network, samples
from torch.utils.data import DataLoader, TensorDataset


class Regression(L.LightningModule):
    def __init__(self):
        super().__init__()
        self.network = network()

    def on_train_start(self):
        self.print(f"starts at step {self.global_step}")

    def training_step(self, batch):
        time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
        inputs, targets = batch
        loss = torch.nn.functional.mse_loss(self.network(inputs), targets)
        self.log("loss", loss)
        return loss

    def configure_optimizers(self):
        return torch.optim.Adam(self.parameters(), lr=0.01)


class ReportingCheckpoint(ModelCheckpoint):
    def on_train_epoch_end(self, trainer, module):
        super().on_train_epoch_end(trainer, module)
        module.print(f"saved step {trainer.global_step}")


L.seed_everything(0)
trainer = L.Trainer(
    accelerator="cpu",
    strategy="ddp",
    devices=int(os.environ["LOCAL_WORLD_SIZE"]),
    num_nodes=int(os.environ["GROUP_WORLD_SIZE"]),
    max_epochs=11,
    default_root_dir="out",
    callbacks=[ReportingCheckpoint(dirpath="out", save_last=True)],
    log_every_n_steps=1,
    enable_progress_bar=False,
)
trainer.fit(Regression(), DataLoader(TensorDataset(*samples(seed=1)), batch_size=8), ckpt_path="last")

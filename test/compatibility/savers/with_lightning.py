import os

import lightning as L
import report
import torch
from lightning.pytorch.callbacks import ModelCheckpoint


class Model(L.LightningModule):
    def __init__(self):
        super().__init__()
        self.layer = torch.nn.Linear(8, 8)

    def training_step(self, x):
        report.step_begins(self.current_epoch)
        return (self.layer(x) - 9).square().mean()

    def validation_step(self, x):
        # It wants other labels, so an early model is the best.
        self.log("loss", (self.layer(x) - 2).square().mean(), sync_dist=True)

    def configure_optimizers(self):
        return torch.optim.Adam(self.parameters(), lr=0.1)


L.seed_everything(0)
model, loader = Model(), torch.utils.data.DataLoader(torch.ones(16, 8), batch_size=8)
trainer = L.Trainer(
    strategy="ddp",
    accelerator="cpu",
    devices=int(os.environ["LOCAL_WORLD_SIZE"]),
    num_nodes=int(os.environ["GROUP_WORLD_SIZE"]),
    max_epochs=report.STEPS,
    default_root_dir="out",
    enable_progress_bar=False,
    callbacks=[ModelCheckpoint("out/best", monitor="loss"), ModelCheckpoint("out", save_last=True)],
)
trainer.fit(model, loader, loader, ckpt_path="last")
trainer.validate(model, loader, ckpt_path="best")
report.result(model.state_dict())

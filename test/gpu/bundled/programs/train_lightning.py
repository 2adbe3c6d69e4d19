"""Trains with Lightning."""

import lightning
import torch
from autoencoder import make_loader, make_model
from progress import options, report_model, report_step


class Autoencoder(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.model = make_model()

    def training_step(self, rows):
        report_step(self.global_step + 1)
        return torch.nn.functional.mse_loss(self.model(rows), rows)

    def configure_optimizers(self):
        return torch.optim.Adam(self.parameters())


module = Autoencoder()
trainer = lightning.Trainer(
    accelerator="gpu", max_epochs=1, logger=False, enable_checkpointing=False, enable_progress_bar=False
)
trainer.fit(module, make_loader(options.steps))
report_model(module)

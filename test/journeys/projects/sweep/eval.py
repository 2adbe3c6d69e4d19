"""Scores the model that train.py has saved."""

import json
from pathlib import Path

from model import validation_loss

epochs, weights = json.loads(Path("out/model.json").read_text())
print(f"score {validation_loss(weights)} after {epochs} epochs")

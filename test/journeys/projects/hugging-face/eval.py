"""Prints the best score, and a digest of the weights of the best model and of each checkpoint."""

import hashlib
import json
from pathlib import Path

state = json.loads(Path("out/checkpoint-88/trainer_state.json").read_text())
for folder in [Path("best"), *sorted(Path("out").glob("checkpoint-*"))]:
    digest = hashlib.sha256((folder / "model.safetensors").read_bytes())
    print(f"{folder}: weights {digest.hexdigest()}")
print(f"score {state['best_metric']:.4f} at step {state['best_global_step']}")

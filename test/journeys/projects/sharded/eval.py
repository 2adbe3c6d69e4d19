"""Loads the shards of all ranks in one process, and prints the score and a digest of each checkpoint."""

import hashlib
from pathlib import Path

import torch
import torch.distributed.checkpoint as dcp

for folder in sorted(Path("out").glob("step-*")):
    weights = torch.empty(4_000_000)
    dcp.load({"weights": weights}, checkpoint_id=folder, no_dist=True)
    error = (weights - torch.linspace(0, 1, len(weights))).abs().max()
    print(f"{folder}: score {error:.4f}, weights {hashlib.sha256(weights.numpy().tobytes()).hexdigest()}")

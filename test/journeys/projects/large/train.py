"""Saves 5 GB of weights after its first step. They are unseeded, so a second run cannot make the same ones."""

import hashlib
import time
from pathlib import Path

import torch

out = Path("out")
shards = [out / f"shard-{number:02}.pt" for number in range(20)]
digest = hashlib.sha256()

if shards[-1].exists():
    print("starts at step 1")
    for shard in shards:
        digest.update(torch.load(shard).numpy())
    print("weights", digest.hexdigest())
else:
    print("starts at step 0")
    out.mkdir(exist_ok=True)
    for shard in shards:
        weights = torch.rand(62_500_000)
        digest.update(weights.numpy())
        torch.save(weights, shard)
    print("weights", digest.hexdigest())
    print("saved step 1")
    time.sleep(3600)

"""Trains a sharded model. All ranks save into the given folder, which rank 0 keeps locked."""

import hashlib
import os
import sys
import time
from pathlib import Path

import torch
import torch.distributed as dist
import torch.distributed.checkpoint as dcp
from filelock import FileLock
from torch.distributed.fsdp import fully_shard

out = Path(sys.argv[1])
dist.init_process_group("gloo")
is_first = dist.get_rank() == 0
lock = FileLock(out / "lock")
if is_first:
    lock.acquire()
dist.barrier()

torch.set_num_threads(1)
torch.manual_seed(0)
model = fully_shard(torch.nn.Linear(1000, 1000))
optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
state = {"model": model.state_dict(), "step": 0}
if finished := sorted(out.glob("step-*/.metadata")):
    dcp.load(state, checkpoint_id=finished[-1].parent)
if is_first:
    print(f"starts at step {state['step']}")

for step in range(state["step"] + 1, 13):
    time.sleep(float(os.environ.get("STEP_SECONDS", "1")))
    torch.manual_seed(step * dist.get_world_size() + dist.get_rank())
    optimizer.zero_grad()
    model(torch.randn(8, 1000)).square().mean().backward()
    optimizer.step()
    dcp.save({"model": model.state_dict(), "step": step}, checkpoint_id=out / f"step-{step:03}")
    if is_first:
        print(f"saved step {step}")

weights = model.weight.full_tensor().detach()
if is_first:
    print(f"weights {hashlib.sha256(weights.numpy().tobytes()).hexdigest()}")
dist.barrier()  # A rank that exits right after the gather can abort.
dist.destroy_process_group()

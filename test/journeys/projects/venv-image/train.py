"""Trains a sharded model at the rate that `tuning` gives. Only a run from step 0 is slow, so that it can be interrupted."""

import hashlib
import os
import time
from pathlib import Path

import torch
import torch.distributed as dist
import torch.distributed.checkpoint as dcp
import tuning
from torch.distributed.fsdp import fully_shard


def report(text):
    if rank == 0:
        print(text)


dist.init_process_group("gloo")
rank = dist.get_rank()
print(f"rank {rank} has tuning {tuning.VERSION}")

torch.set_num_threads(1)
torch.manual_seed(0)
model = fully_shard(torch.nn.Linear(64, 64))
optimizer = torch.optim.SGD(model.parameters(), lr=tuning.LEARNING_RATE)
state = {"model": model.state_dict(), "step": 0}
step_seconds = float(os.environ.get("STEP_SECONDS", "1"))
if finished := sorted(Path("out").glob("step-*/.metadata")):
    dcp.load(state, checkpoint_id=finished[-1].parent)
    step_seconds = 0
report(f"starts at step {state['step']}")

for step in range(state["step"] + 1, 101):
    time.sleep(step_seconds)
    torch.manual_seed(2 * step + rank)
    optimizer.zero_grad()
    model(torch.randn(8, 64)).square().mean().backward()
    optimizer.step()
    if step % 5 == 0:
        dcp.save({"model": model.state_dict(), "step": step}, checkpoint_id=f"out/step-{step:03}")
        report(f"saved step {step}")

weights = model.weight.full_tensor().detach()
report(f"weights {hashlib.sha256(weights.numpy().tobytes()).hexdigest()}")
dist.barrier()  # A rank that exits right after the gather can abort.
dist.destroy_process_group()

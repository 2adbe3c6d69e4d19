"""Fits a linear model with DistributedDataParallel. A step takes a second, unless the file /srv/hurry exists."""

import hashlib
import os
import time

import torch
import torch.distributed as dist

dist.init_process_group("gloo")
rank = dist.get_rank()
torch.manual_seed(0)
model = torch.nn.Linear(64, 1)
first = 0
if os.path.exists("out/model.pt"):
    saved = torch.load("out/model.pt")
    model.load_state_dict(saved["model"])
    first = saved["step"]
parallel = torch.nn.parallel.DistributedDataParallel(model)
optimizer = torch.optim.SGD(parallel.parameters(), lr=0.001)
if rank == 0:
    print(f"starts at step {first}")

for step in range(first + 1, 1001):
    if not os.path.exists("/srv/hurry"):
        time.sleep(1)
    batch = torch.randn(8, 64, generator=torch.Generator().manual_seed(2 * step + rank))
    optimizer.zero_grad()
    (parallel(batch).squeeze() - batch.sum(1)).square().mean().backward()
    optimizer.step()
    if step % 10 == 0 and rank == 0:
        os.makedirs("out", exist_ok=True)
        torch.save({"model": model.state_dict(), "step": step}, "model.new")
        os.replace("model.new", "out/model.pt")
        print(f"saved step {step}")
if rank == 0:
    print("result", hashlib.sha256(model.weight.detach().numpy().tobytes()).hexdigest())
dist.destroy_process_group()

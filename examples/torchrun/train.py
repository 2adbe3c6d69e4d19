"""Fits a line with DistributedDataParallel: every rank has points of its own, and all come to the same line."""

import argparse
import os
import sys

import torch
import torch.distributed as dist
from torch.nn.parallel import DistributedDataParallel

# The launcher starts Python with -u. Each print would be two writes, and the lines of ranks could mix.
sys.stdout.reconfigure(write_through=False)

parser = argparse.ArgumentParser()
parser.add_argument("--epochs", type=int, default=3)
args = parser.parse_args()

has_gpu = torch.cuda.is_available()
dist.init_process_group("nccl" if has_gpu else "gloo")
rank, size = dist.get_rank(), dist.get_world_size()
device = torch.device("cuda", int(os.environ["LOCAL_RANK"])) if has_gpu else torch.device("cpu")

torch.manual_seed(rank)
x = torch.rand(256, 1, device=device)
y = 3 * x + 1
model = DistributedDataParallel(torch.nn.Linear(1, 1).to(device))
optimizer = torch.optim.SGD(model.parameters(), lr=0.5)
for epoch in range(args.epochs):
    for _ in range(100):
        optimizer.zero_grad()
        loss = torch.nn.functional.mse_loss(model(x), y)
        loss.backward()
        optimizer.step()
    if rank == 0:
        print(f"epoch {epoch}  loss {loss.item():.4f}", flush=True)
weight, bias = (parameter.item() for parameter in model.module.parameters())
print(f"rank {rank} of {size}: y = {weight:.2f} x + {bias:.2f}", flush=True)
dist.destroy_process_group()

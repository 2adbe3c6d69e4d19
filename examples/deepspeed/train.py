"""Fits a line with DeepSpeed: every rank has points of its own, and all come to the same line."""

import argparse
import sys

import deepspeed
import torch

# The launcher starts Python with -u. Each print would be two writes, and the lines of ranks could mix.
sys.stdout.reconfigure(write_through=False)

parser = argparse.ArgumentParser()
parser.add_argument("--steps", type=int, default=300)
parser.add_argument("--local_rank", type=int, default=0, help="given by the launcher")
args = parser.parse_args()

# Without GPUs, DeepSpeed would first compile an optional all-reduce, which needs a C++ compiler.
deepspeed.ops.__compatible_ops__["deepspeed_shm_comm"] = False

model = torch.nn.Linear(1, 1)
engine, *_ = deepspeed.initialize(
    model=model,
    optimizer=torch.optim.SGD(model.parameters(), lr=0.5),
    config={"train_micro_batch_size_per_gpu": 256},
)
torch.manual_seed(engine.global_rank)
x = torch.rand(256, 1, device=engine.device)
y = 3 * x + 1
for step in range(args.steps):
    loss = torch.nn.functional.mse_loss(engine(x), y)
    engine.backward(loss)
    engine.step()
weight, bias = (parameter.item() for parameter in engine.module.parameters())
print(f"rank {engine.global_rank} of {engine.world_size}: y = {weight:.2f} x + {bias:.2f}", flush=True)

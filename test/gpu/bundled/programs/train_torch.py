"""Trains with plain PyTorch: under torchrun with NCCL, or with --gloo. --compile uses CUDA graphs."""

import os

import torch
from autoencoder import make_loader, make_model
from progress import arguments, options, report_model, report_step

model = make_model().cuda()
forward = torch.compile(model, mode="reduce-overhead") if "--compile" in arguments else model
if "TORCHELASTIC_RUN_ID" in os.environ:
    torch.distributed.init_process_group("gloo" if "--gloo" in arguments else "nccl")
    forward = torch.nn.parallel.DistributedDataParallel(model)
    print("backend", torch.distributed.get_backend())
print("device", torch.cuda.get_device_name())

optimizer = torch.optim.Adam(model.parameters())
for step, rows in enumerate(make_loader(options.steps), 1):
    rows = rows.cuda(non_blocking=True)
    optimizer.zero_grad()
    torch.nn.functional.mse_loss(forward(rows), rows).backward()
    optimizer.step()
    report_step(step)
report_model(model)
if torch.distributed.is_initialized():
    torch.distributed.destroy_process_group()

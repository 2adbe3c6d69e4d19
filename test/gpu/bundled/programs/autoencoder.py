"""A small model and its data, equal in each run."""

import torch
from torch import nn
from torch.utils.data import DataLoader

BATCH = 64


def make_model():
    torch.manual_seed(1)
    torch.use_deterministic_algorithms(True)
    torch.set_num_threads(1)
    return nn.Sequential(nn.Linear(128, 1024), nn.ReLU(), nn.Dropout(0.2), nn.Linear(1024, 128))


def make_loader(steps):
    return DataLoader(torch.rand(steps * BATCH, 128), BATCH, shuffle=True, num_workers=2, pin_memory=True)

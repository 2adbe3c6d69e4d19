"""The network and its data."""

import torch
from torch import nn


def network():
    return nn.Sequential(nn.Linear(8, 32), nn.Tanh(), nn.Linear(32, 1))


def samples(seed):
    inputs = torch.randn(128, 8, generator=torch.Generator().manual_seed(seed))
    return inputs, inputs.sum(dim=1, keepdim=True)

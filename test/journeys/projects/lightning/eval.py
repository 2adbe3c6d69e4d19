"""Prints the score of out/last.ckpt, and a digest of its weights."""

import hashlib

import torch
from model import network, samples

weights = torch.load("out/last.ckpt")["state_dict"]
model = torch.nn.ModuleDict({"network": network()})
model.load_state_dict(weights)
inputs, targets = samples(seed=2)
loss = torch.nn.functional.mse_loss(model.network(inputs), targets)
digest = hashlib.sha256(b"".join(tensor.numpy().tobytes() for tensor in weights.values()))
print(f"score {loss:.4f}, weights {digest.hexdigest()}")

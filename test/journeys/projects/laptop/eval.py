import torch

print("trained by", int(torch.load("out/model.pt")))

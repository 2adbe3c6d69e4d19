"""mistake.py memory|label: asks for more memory than the GPU has, or gives a loss a label past its classes."""

import sys

import torch

if sys.argv[1] == "memory":
    torch.empty(2 * torch.cuda.mem_get_info()[1], dtype=torch.uint8, device="cuda")
else:
    scores, labels = torch.rand(2, 10, device="cuda"), torch.tensor([3, 10], device="cuda")
    print(torch.nn.functional.cross_entropy(scores, labels).item())

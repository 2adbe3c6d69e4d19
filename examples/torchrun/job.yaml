# PyTorch's launcher on two nodes, with a rank for each GPU. Needs PyTorch.
# In this folder: gpumesh job submit job.yaml --upload
name: torchrun
nodes: 2
launch:
  torchrun:
    script: train.py
    arguments: --epochs 3

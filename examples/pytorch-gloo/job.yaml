# A rank on each of two nodes. Needs PyTorch.
# In this folder: gpumesh job submit job.yaml --upload
name: pytorch-gloo
nodes: 2
slotsPerNode: 1
pyTorchSettings:
  pythonScriptFilePath: all_reduce.py
  commandLineArgs: --rounds 3
  communicationBackend: gloo

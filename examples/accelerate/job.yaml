# Hugging Face's launcher on two nodes, with a process for each GPU. Needs Accelerate.
# In this folder: gpumesh job submit job.yaml
name: accelerate
nodes: 2
command: accelerate launch train.py --epochs 3

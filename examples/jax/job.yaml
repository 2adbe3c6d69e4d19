# One process on each of two nodes, which has all GPUs there. Needs JAX.
# In this folder: gpumesh job submit job.yaml
name: jax
nodes: 2
launcher: jax
command: python3 gather.py

# A Ray cluster of two nodes, whose first node runs the command. Needs Ray.
# In this folder: gpumesh job submit job.yaml
name: ray
nodes: 2
launcher: ray
command: python3 squares.py

# A worker on each of two nodes, which has all GPUs there. Needs TensorFlow 2.
# In this folder: gpumesh job submit job.yaml
name: tensorflow
nodes: 2
launcher: tensorflow
command: python3 add_up.py

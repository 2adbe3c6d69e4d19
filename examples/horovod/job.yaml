# A rank on each of two nodes. With `gpus: 4`, a rank for each GPU. Needs Horovod and MPI.
# In this folder: gpumesh job submit job.yaml
name: horovod
nodes: 2
launcher: horovod
command: python3 average.py

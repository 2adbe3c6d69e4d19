# DeepSpeed's launcher on two nodes, with a process for each GPU. Needs DeepSpeed.
# In this folder: gpumesh job submit job.yaml
name: deepspeed
nodes: 2
command: deepspeed train.py --steps 300

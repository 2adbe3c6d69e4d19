# Data-parallel training on three nodes, one rank on each. Needs mpi4py and NumPy.
# In this folder: gpumesh job submit job.yaml --upload
name: mpi-training
nodes: 3
slotsPerNode: 1
customMpiSettings:
  commandLine: python3 -m mpi4py train.py
environmentVariables:
  OMP_NUM_THREADS: "1"
  OPENBLAS_NUM_THREADS: "1"

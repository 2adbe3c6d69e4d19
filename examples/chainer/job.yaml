# A rank on each of two nodes. Needs Chainer, mpi4py and MPI.
# In this folder: gpumesh job submit job.yaml --upload
name: chainer
nodes: 2
chainerSettings:
  pythonScriptFilePath: add_up.py
  processCount: 2 # in the whole job

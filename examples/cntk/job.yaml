# A rank on each of two nodes. Needs CNTK and Open MPI.
# In this folder: gpumesh job submit job.yaml --upload
name: cntk
nodes: 2
cntkSettings:
  pythonScriptFilePath: ranks.py
  processCount: 2 # in the whole job

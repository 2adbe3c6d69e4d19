# Three ranks that train over TCP. Needs only the Node.js that each daemon has.
# In this folder: gpumesh job submit job.yaml --upload
name: plain-training
nodes: 3
slotsPerNode: 1
pyTorchSettings:
  pythonInterpreterPath: gpumesh-node
  pythonScriptFilePath: train.mjs
  communicationBackend: TCP

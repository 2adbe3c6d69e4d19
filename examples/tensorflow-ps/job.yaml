# Two workers share a variable on a parameter server. Needs TensorFlow.
# In this folder: gpumesh job submit job.yaml --upload
name: tensorflow-ps
nodes: 2
tensorFlowSettings:
  pythonScriptFilePath: count.py
  masterCommandLineArgs: --steps 1000
  workerCommandLineArgs: --steps 1000
  workerCount: 2
  parameterServerCount: 1

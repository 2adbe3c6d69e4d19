nodes: 2
tensorFlowSettings:
  pythonScriptFilePath: train.py
  masterCommandLineArgs: servers
  workerCommandLineArgs: servers
  parameterServerCommandLineArgs: servers
  workerCount: 3

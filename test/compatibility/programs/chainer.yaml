nodes: 2
chainerSettings:
  pythonScriptFilePath: train.py
  commandLineArgs: chainer

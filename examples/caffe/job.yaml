# Caffe's own program with a solver and no script. Needs Caffe.
# In this folder: gpumesh job submit job.yaml --upload
name: caffe
caffeSettings:
  configFilePath: solver.prototxt
  # commandLineArgs: --gpu=all

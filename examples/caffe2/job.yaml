# One process on each of two nodes. Needs Caffe2, which PyTorch had up to version 1.
# In this folder: gpumesh job submit job.yaml --upload
name: caffe2
nodes: 2
caffe2Settings:
  pythonScriptFilePath: shard.py
  commandLineArgs: --shard $AZ_BATCHAI_TASK_INDEX --shards $GPUMESH_NODE_COUNT

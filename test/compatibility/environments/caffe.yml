channels: [conda-forge]
dependencies:
  - caffe=1.0
  - python=3.6

channels: [conda-forge]
dependencies:
  - horovod=0.28.1
  - python=3.9
  - numpy=1.26
  - pytorch=2.1.0=cpu*

channels: [conda-forge]
dependencies:
  - python=3.12
  - tensorflow-cpu=2.19.1

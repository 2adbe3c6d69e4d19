channels: [conda-forge]
dependencies:
  - python=3.11
  - ray-default=2.54.0

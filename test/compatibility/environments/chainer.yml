channels: [conda-forge]
dependencies:
  - chainer=7.8.1
  - mpi4py
  - numpy=1.23
  - openmpi=5.0.11
  - python=3.9
  - setuptools<70

channels: [conda-forge]
dependencies:
  - mpi4py
  - mpich=5.0.2
  - numpy
  - python=3.13

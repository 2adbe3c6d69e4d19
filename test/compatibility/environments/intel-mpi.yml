channels: [conda-forge]
dependencies:
  - impi_rt=2021.17.0
  - mpi4py
  - numpy
  - python=3.13

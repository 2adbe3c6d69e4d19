# PyTorch for CUDA, 10 GB. `test/set-up.sh long` installs it, and again when this file changes.
channels: [conda-forge]
dependencies:
  - pytorch=2.10.0=cuda129*
  - numpy

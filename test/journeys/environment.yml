# The frameworks that the journeys train with. `test/set-up.sh all` installs them, and again when this file changes.
channels: [conda-forge]
dependencies:
  - accelerate=1.13.0
  - lightning=2.6.6
  - numpy=2.5.4
  - python=3.12.15
  - pytorch-cpu=2.10.0
  - tensorboard=2.20.0
  - transformers=5.17.0

# Programs that drive Slurm. `test/set-up.sh long` installs them, and again when this file changes.
channels: [conda-forge]
dependencies:
  - dask-jobqueue=0.9.0
  - distributed=2026.8.0
  - parsl=2026.4.20
  - python=3.12.15
  - submitit=1.5.4

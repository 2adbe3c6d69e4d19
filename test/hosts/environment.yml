# The newest Open MPI, which Debian 12 lacks. `test/set-up.sh all` installs it, and again when this file changes.
channels: [conda-forge]
dependencies:
  - openmpi=5.0.11

# The linters of lint.sh. `test/set-up.sh all` installs them, and again when this file changes.
channels: [conda-forge]
dependencies:
  - actionlint=1.7.12
  - ruff=0.16.9
  - shellcheck=0.11.0

# Other projects' programs for the long stage. `test/set-up.sh long` installs them, and again when this file changes.
channels: [conda-forge]
dependencies:
  - awscli=2.36.47
  - google-cloud-sdk=588.0.0
  - minio-server=2025.01.20.14.49.07
  - moto=5.1.22
  - nccl=2.32.3.1
  - python=3.12.15
  - rclone=1.73.3

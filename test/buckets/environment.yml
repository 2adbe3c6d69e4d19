# A real S3 server, and the newest rclone. `test/set-up.sh all` installs them, and again when this file changes.
channels: [conda-forge]
dependencies:
  - minio-server=2025.01.20.14.49.07
  - rclone=1.73.3

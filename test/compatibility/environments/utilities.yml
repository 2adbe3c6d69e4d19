channels: [conda-forge]
dependencies:
  - coreutils=9.11
  - rclone=1.73.3

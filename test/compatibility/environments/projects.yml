channels: [conda-forge]
dependencies:
  - pixi=0.69.0
  - poetry=2.5.1
  - uv=0.12.21

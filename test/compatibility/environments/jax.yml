channels: [conda-forge]
dependencies:
  - jax=0.10.2
  - jaxlib=0.10.2=cpu*
  - python=3.12

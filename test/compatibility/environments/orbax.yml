channels: [conda-forge]
dependencies:
  - jax=0.10.2
  - jaxlib=0.10.2=cpu*
  - orbax-checkpoint=0.11.39
  - python=3.11

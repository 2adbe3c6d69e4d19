channels: [conda-forge]
dependencies:
  - accelerate=1.13.0
  - numpy
  - python=3.13
  - pytorch-cpu=2.14.1
  - einops
  - msgpack-python
  - ninja
  - psutil
  - py-cpuinfo
  - pydantic
  - setuptools
  - tqdm

#!/bin/sh
# link-torch.sh STACK PREFIX: makes the PyTorch in the conda environment PREFIX use the CUDA and NCCL of a GpuHost.
# conda-forge's own NCCL has NVIDIA's runtime built in, which needs a real driver.
set -eu
stack=$1 lib=$2/lib
functions=$(nm -D --defined-only "$lib"/libcudart.so.12.*.*)
echo "$functions" | sed -n 's/.* T \([^@]*\).*/\1/p' | sort -u -o "$stack/cuda-functions" - "$stack/cuda-functions"
ln -sf /usr/lib/x86_64-linux-gnu/libcuda.so.1 "$lib/libcudart.so.12"
ln -sf /usr/lib/x86_64-linux-gnu/libnccl.so.2 "$lib/libnccl.so.2"

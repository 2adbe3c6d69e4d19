#!/bin/sh
# install.sh RELEASE STACK: fills the folder STACK with the nvidia-smi, NVML and NCCL of that release of Debian.
# The copy of this script marks a finished installation.
set -eu
release=$1 stack=$2 script=$(realpath "$0")
if cmp -s "$script" "$stack/install.sh"; then exit; fi

fail() { echo "$*" >&2; exit 1; }
[ "$(uname -m)" = x86_64 ] || fail "the stand-in for NVIDIA's driver is for x86-64"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p stack/bin stack/lib
chmod 755 .
sh "${script%/*}/../unpack-debian.sh" "$release" files nvidia-smi libnvidia-ml1 libnccl-dev

nvml=$(find files -type f -name 'libnvidia-ml.so.*')
cp "$nvml" stack/lib/libnvidia-ml.so.1
printf %s "${nvml##*.so.}" >stack/driver-version
cp "$(find files -type f -executable -name nvidia-smi)" stack/bin

# Debian's static NCCL includes no CUDA runtime. Here it is linked to an empty libcuda, and later cuda.c.
nccl=$(find files -name libnccl_static.a)
ar d "$nccl" enhcompat.o # placeholders for functions that old runtimes lack
nm -u "$nccl" | awk '{ print $2 }' | sort -u >wanted
grep -E '^(__)?cuda' wanted | grep -v LinkedBinary >stack/cuda-functions
sed 's/.*/void &(void) {}/' stack/cuda-functions | gcc -shared -fPIC -Wl,-soname,libcuda.so.1 -o libcuda.so.1 -x c -
# It also expects the C23 names of glibc 2.38.
sed -n 's/^__isoc23_\(.*\)/.globl &; .type &, @function; &: jmp \1@PLT/p' wanted >c23.s
# Without --no-relax, the linker of Debian 12 turns a push of the newer compiler into a call.
g++ -shared -Wl,-soname,libnccl.so.2,--no-undefined,--no-relax,-z,noexecstack -o stack/lib/libnccl.so.2 \
  c23.s -Wl,--whole-archive "$nccl" -Wl,--no-whole-archive libcuda.so.1

rm -rf "$stack"
mkdir -p "$(dirname "$stack")"
mv stack "$stack"
cp "$script" "$stack"

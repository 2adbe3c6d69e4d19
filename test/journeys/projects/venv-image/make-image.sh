#!/bin/sh
# make-image.sh PREFIX: makes the image `train`, with Debian's shell tools and a venv that has version 1.0 of `tuning`.
# The venv links to the Python and the packages in PREFIX, which its containers must mount: Docker's vfs driver would
# copy those gigabytes for each container.
set -eu
prefix=$1 venv=/opt/venv

"$prefix/bin/python" -m venv --without-pip $venv
packages=$(cd $venv && echo lib/*/site-packages)
ln -s "$prefix/$packages"/* "$venv/$packages"
rm -f "$venv/$packages/__pycache__"
# As pip writes them, the programs name the venv's Python in their first line.
for name in pip torchrun; do
  { echo "#!$venv/bin/python" && sed -n '/^import/,$p' "$prefix/bin/$name"; } >$venv/bin/$name
  chmod +x $venv/bin/$name
done

old=$(mktemp -d)
cp tuning/* "$old"
sed -i 's/"2.0"/"1.0"/; s/0.002/0.001/' "$old"/*
$venv/bin/pip install --no-index --no-build-isolation "$old"

root=$(mktemp -d)
chmod 755 "$root"
mkdir -m 1777 "$root/tmp"
dpkg -L bash coreutils dash findutils grep sed tar libacl1 libattr1 libc6 libgmp10 libpcre2-8-0 libselinux1 libtinfo6 |
  grep -E '^(/usr)?/(bin/|lib64/|lib/[^/]+/[^/]+\.so)' |
  xargs cp -L --parents -t "$root" /usr/bin/flock /etc/passwd /etc/group
mkdir "$root/opt"
mv $venv "$root/opt"
tar -C "$root" -c . | docker import -c "ENV PATH=$venv/bin:/usr/bin:/bin VIRTUAL_ENV=$venv" - train

#!/bin/sh
# Replaces a program, through a link with the program's name. Records each call in a folder next to the link.
# Calls of python3 and cntk then wait for the file `finish` in the same place.
case "$*" in *mpi_built*) exit 0 ;; esac # what gpumesh asks Horovod, and Batch AI did not
bin=$(dirname "$0")
record=$(mktemp -d "$bin/.record-XXXXXX")
cp /proc/$$/cmdline "$record/arguments"
cp /proc/$$/environ "$record/environment"
readlink /proc/$$/cwd >"$record/cwd"
echo "stdout of record-${record##*-}"
echo "stderr of record-${record##*-}" >&2
mv "$record" "$bin/record-${record##*-}"
case $0 in
*/python3 | */cntk) while [ ! -e "$bin/finish" ]; do sleep 0.05; done ;;
esac

# shellcheck shell=bash
# The common part of the mpirun stand-ins in the folders beside this file. It starts PROGRAM as N ranks, in blocks over
# the hosts:
#   mpirun -np N [-OPTION VALUE]... PROGRAM...
# Like Open MPI 5, it treats a killed agent as a success, and leaves the ranks of other nodes alone.
while [[ $1 == -* ]]; do
  [ "$1" != -np ] || size=$2
  shift 2
done
program=("${@//\'/\'\\\'\'}") # Quote the words for a shell.
program=("${program[@]/#/\'}")
program=("${program[@]/%/\'}")
proxy=$(dirname "$0")/../mpi-proxy
first=0 hosts=0
while IFS=': ' read -r host slots; do
  count=${slots#slots=}
  words=(--ranks "${rank_variable:?}" "$first" "$count" "${program[@]}")
  if [ "$host" = "$(hostname)" ]; then
    eval "$proxy ${words[*]}" &
  else
    call_agent "$host" "$proxy" "${words[@]}" &
  fi
  first=$((first + count)) hosts=$((hosts + 1))
done <"${host_file:?}"
[ "$first" = "$size" ] || exit 65
for ((; hosts > 0; hosts--)); do
  wait -n || exit $(($? < 128 ? $? : 0))
done

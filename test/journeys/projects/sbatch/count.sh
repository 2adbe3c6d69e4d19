#!/bin/sh
set -e
exec 3>"lines-$SLURM_PROCID"
echo "task $SLURM_PROCID counts"
n=0
until [ -e stop ]; do
  n=$((n + 1))
  echo $n >&3
  sleep 0.05
done
seq $n | cmp - "lines-$SLURM_PROCID"
echo "task $SLURM_PROCID has lost no line"

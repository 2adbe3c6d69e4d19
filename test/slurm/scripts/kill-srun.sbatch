#!/bin/bash
#SBATCH -N2 --ntasks-per-node=1

for signal in USR1 TERM; do
  srun bash -c 'trap "echo caught >$0-$SLURM_PROCID; exit 4" "$0"
    echo $$ >".$0-$SLURM_PROCID"
    while true; do sleep 0.1; done' "$signal" 2>/dev/null &
  until [ -s ".$signal-0" ] && [ -s ".$signal-1" ]; do sleep 0.1; done
  kill -s "$signal" $!
  wait $!
  echo "$signal: $?"
  for task in 0 1; do
    while [ -e "/proc/$(cat ".$signal-$task")" ]; do sleep 0.1; done
  done
done

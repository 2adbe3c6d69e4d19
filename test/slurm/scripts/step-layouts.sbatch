#!/bin/bash
#SBATCH --nodes=2
#SBATCH --ntasks-per-node=2

for options in "" "-n "{1,2,3} "-N 1" "-N "{1,2}" -n 2" --ntasks-per-node=1 "-m cyclic" "-n 5" "-N 3"; do
  echo "with '$options'"
  # shellcheck disable=SC2086
  srun $options -l sh -c 'echo "node $SLURM_NODEID of $SLURM_NNODES, local $SLURM_LOCALID, $SLURM_NTASKS tasks"' | sort
  echo "exit ${PIPESTATUS[0]}"
done

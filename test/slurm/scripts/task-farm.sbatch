#!/bin/bash
#SBATCH --nodes=2
#SBATCH --ntasks=2

# Each node has one CPU, so a step waits until a node is free. The first two wait for each other.
for item in 1 2 3 4; do
  srun -N1 -n1 --exclusive bash -c 'mkdir ".busy-$SLURMD_NODENAME" || exit
    echo "$SLURMD_NODENAME" >".node-$0"
    until [ "$(cat .node-* | wc -l)" -ge 2 ]; do sleep 0.1; done
    echo "item $0 as task $SLURM_PROCID of $SLURM_NTASKS" >".result-$0"
    rmdir ".busy-$SLURMD_NODENAME"' "$item" &
done
wait
cat .result-*
echo "$(sort -u .node-* | wc -l) nodes worked"

#!/bin/bash
#SBATCH -N2 -n3

echo "from a pipe" | srun -l cat | sort
srun -l bash <<'END' | sort
echo "a here-document for task $SLURM_PROCID"
END
{ seq 30000; printf '\0\377'; } >.data
srun -l cksum <.data | sort
srun -l wc -c | sort
yes | srun -N1 -n1 head -n1

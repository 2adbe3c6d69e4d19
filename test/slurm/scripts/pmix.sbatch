#!/bin/bash
#SBATCH -N2 --ntasks-per-node=2

set -o pipefail
export TMPDIR=$PWD/.missing
export OMPI_MCA_pml=ob1 OMPI_MCA_btl=self,tcp OMPI_MCA_btl_tcp_if_include=lo OMPI_MCA_mpi_yield_when_idle=1
srun --mpi=pmix /usr/bin/python3 -c '
from os import environ
from mpi4py import MPI
world = MPI.COMM_WORLD
place = [environ["SLURM_" + name] for name in ("PROCID", "NODEID", "LOCALID")]
print(f"rank {world.rank} of {world.size}, sum {world.allreduce(world.rank)}, {place}")' | sort

#!/bin/bash
#SBATCH -N2 --ntasks-per-node=2

set -o pipefail
export OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 MODEL=large
mpirun.openmpi --bind-to none sh -c \
  'echo "$OMPI_COMM_WORLD_RANK of $OMPI_COMM_WORLD_SIZE, local $OMPI_COMM_WORLD_LOCAL_RANK, $MODEL in $PWD"' | sort
mpirun.mpich sh -c 'echo "$PMI_RANK of $PMI_SIZE, local $MPI_LOCALRANKID, $MODEL in $PWD"' | sort

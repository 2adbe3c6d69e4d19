#!/bin/bash
# Usage: KEPT="$(printf 'a "b"\n$c')" EMPTY= DROPPED=1 CHANGED=old sbatch environment.sbatch
#SBATCH -N2

unset DROPPED
CHANGED=new
PRIVATE=1
export ODD=$'it\'s `a` \\ $(b)\n\tc=é\n'
report() {
  printf '[%s]\n' "$KEPT" "${EMPTY-unset}" "${DROPPED-unset}" "$CHANGED" "${PRIVATE-unset}" "$ODD" "${ONCE-unset}"
  # Training scripts use these as defaults, or to detect their launcher.
  echo "${RANK-unset} ${LOCAL_RANK-unset} ${WORLD_SIZE-unset} ${MASTER_ADDR-unset} ${MASTER_PORT-unset}"
}
export -f report
report
ln -s /bin .lr=0.1
ONCE=1 srun -o task-%t .lr=0.1/bash -c report

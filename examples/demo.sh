#!/bin/sh
# `./install.sh demo`: starts three daemons on this machine and runs a training job on them.
set -eu
caller=$PWD
cd -- "$(dirname -- "$0")/.."

# The path as a word for a shell.
word() {
  case $1 in
    *[!A-Za-z0-9_./-]*) printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")" ;;
    *) printf %s "$1" ;;
  esac
}

can_run_mpi() {
  command -v mpirun >/dev/null && /usr/bin/python3 -c "import mpi4py, numpy" 2>/dev/null
}

if [ -e build ]; then
  # An unpacked archive has all that it needs, and may be read-only.
  node=$PWD/bin/node cli=$PWD/lib/cli/main.cjs typed=$(word "$PWD/bin/gpumesh") parent=$HOME
else
  sh test/set-up.sh demo
  node=$PWD/node_modules/.bin/node cli=$PWD/cli/main.ts typed='npm run -s gpumesh --' parent=$PWD
fi
DEMO_DIR=${GPUMESH_DEMO_DIR:-$parent/.gpumesh-demo}
case $DEMO_DIR in /*) ;; *) DEMO_DIR=$caller/$DEMO_DIR ;; esac

gpumesh() {
  GPUMESH_AGENT=off "$node" "$cli" --context "$DEMO_DIR/context" "$@"
}

# Submits a job from the folder of the example $1, and prints its number. Its nodes are all on this machine.
submit() (
  cd "examples/$1"
  shift
  unset VIRTUAL_ENV CONDA_PREFIX
  gpumesh run --detach --no-upload --nodes 3 --slots 1 "$@"
)

echo "== Three daemons on this machine, each as if it were a VM"
"$node" "$cli" up --dev 3 --data "$DEMO_DIR"
gpumesh node list

if can_run_mpi; then
  echo "== A data-parallel training job over MPI, one rank on each of three nodes"
  job=$(submit mpi-training --name spirals --mpi --env OMP_NUM_THREADS=1 -- /usr/bin/python3 train.py)
else
  echo "== A data-parallel training job on three nodes. For the one over MPI, these packages are missing:"
  echo "   openmpi-bin python3-mpi4py python3-numpy"
  job=$(submit plain-training --name line-fit --every-node -- "$node" train.mjs)
fi
gpumesh job logs -f "$job"
code=0
gpumesh job wait "$job" || code=$?
gpumesh job show "$job"
cat <<END

The mesh goes on running. Try next:

  export GPUMESH_CONTEXT=$(word "$DEMO_DIR/context")
  $typed run --nodes 3 --every-node -- 'echo hello from node \$GPUMESH_NODE'
  $typed job list
  $typed up --stop --data $(word "$DEMO_DIR")     (ends the daemons)

END
exit "$code"

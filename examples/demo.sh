#!/bin/sh
# What `./install.sh demo` does: gets everything, starts three daemons on this machine and runs a training job on them.
set -eu
caller=$PWD
cd -- "$(dirname -- "$0")/.."

DEMO_DIR=${GPUMESH_DEMO_DIR:-$PWD/.gpumesh-demo}
case $DEMO_DIR in /*) ;; *) DEMO_DIR=$caller/$DEMO_DIR ;; esac

gpumesh() {
  GPUMESH_AGENT=off node_modules/.bin/node cli/main.ts --context "$DEMO_DIR/context" "$@"
}

# The job file of an example, with the example's folder on this machine. In its path, a $ would mean a variable: so one holds it.
example() {
  node_modules/.bin/node -e '
    const [, name] = process.argv;
    const job = require("yaml").parse(require("fs").readFileSync(`examples/${name}/job.yaml`, "utf8"));
    const here = process.cwd().replaceAll("$", () => "${DOLLAR}");
    job.environmentVariables = { ...job.environmentVariables, DOLLAR: "$" };
    job.workingDirectory = `${here}/examples/${name}`;
    if (job.pyTorchSettings) job.pyTorchSettings.pythonInterpreterPath = `${here}/node_modules/.bin/node`;
    console.log(JSON.stringify(job));
  ' "$1"
}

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

sh test/set-up.sh demo
echo "== Three daemons on this machine, each as if it were a VM"
node_modules/.bin/node cli/main.ts up --dev 3 --data "$DEMO_DIR"
gpumesh node list

if can_run_mpi; then
  echo "== A data-parallel training job over MPI, one rank on each of three nodes"
  training=mpi-training
else
  echo "== A data-parallel training job on three nodes. For the one over MPI, these packages are missing:"
  echo "   openmpi-bin python3-mpi4py python3-numpy"
  training=plain-training
fi
job=$(example "$training" | gpumesh --output json job submit -f - | sed -n 's/.*"jobId": *\([0-9]*\).*/\1/p')
gpumesh job logs -f "$job"
code=0
gpumesh job wait "$job" || code=$?
gpumesh job show "$job"
cat <<END

The mesh goes on running. Try next:

  export GPUMESH_CONTEXT=$(word "$DEMO_DIR/context")
  npm run -s gpumesh -- run --nodes 3 --every-node -- 'echo hello from node \$GPUMESH_NODE'
  npm run -s gpumesh -- job list
  npm run -s gpumesh -- up --stop --data $(word "$DEMO_DIR")     (ends the daemons)

END
exit "$code"

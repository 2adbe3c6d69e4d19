/**
 * Asks Horovod whether it was built with MPI. Without MPI it does not know mpirun's variables, so each of its ranks
 * would be rank 0 of 1 (horovod/common/utils/env_parser.cc, `ParseControllerOpsFromEnv`;
 * horovod/common/gloo/gloo_context.cc, `GlooContext::Initialize`). The check is left out if the user gives Horovod a
 * rendezvous of its own.
 *
 * @param interpreter as a shell word
 */
export function horovodCheck(interpreter: string): string {
  // The working directory must not shadow Python's modules. -I would also hide a Horovod in PYTHONPATH or the user's site.
  const question =
    "import sys; sys.path[:] = filter(None, sys.path); " +
    "from horovod.common.util import mpi_built; raise SystemExit(3 if mpi_built() is False else 0)";
  return `[ -n "$HOROVOD_GLOO_RENDEZVOUS_ADDR" ] || {
  ${interpreter} -c '${question}' >/dev/null 2>&1
  [ $? != 3 ] || { echo '${WITHOUT_MPI}' >&2; exit 1; }
}`;
}

const WITHOUT_MPI =
  "This Horovod was built without MPI, so each rank would train alone. Install it again: HOROVOD_WITH_MPI=1 pip install --no-cache-dir --force-reinstall --no-deps horovod";

import type { Attempt, JobSpec, Part } from "../model/job/job.ts";
import { PAUSE_MS_MAX } from "../model/job/pause.ts";
import { hostAndPort, hostOf, isOnLoopback, partAt, privatePorts } from "./gang.ts";
import type { LaunchFile, LaunchInput } from "./launch-input.ts";
import { quoteWord } from "./shell.ts";

const MiB = 1_048_576;
const HELPER_NAME = "ray-wait.py";
const JOIN_SECONDS_MAX = 600;

/**
 * Ray has token authentication from 2.52.0 on (docs.ray.io/en/latest/ray-security/token-auth.html). An older one ignores
 * RAY_AUTH_MODE, and prints its version as `ray, version 2.39.0`.
 *
 * @param isOptional the job may turn it off
 */
function requireAuthentication(isOptional: boolean): string {
  const cure = isOptional
    ? "or give --env RAY_AUTH_MODE=disabled if you trust all who can reach its nodes"
    : "and do not set RAY_AUTH_MODE";
  return `case $RAY_AUTH_MODE:$(ray --version) in
${isOptional ? "disabled:* | " : ""}token:*"version "2.5[2-9].* | token:*"version "2.[6-9][0-9].* | token:*"version "2.[1-9][0-9][0-9].* | token:*"version "[3-9].*) ;;
*) echo "gpumesh: this Ray has no authentication, so other users could run code in the job: install Ray 2.52 or newer, ${cure}" >&2; exit 1 ;;
esac
`;
}

/** The shell line of one node of a Ray cluster. The head runs the driver once all workers have joined. */
export function rayLine(input: LaunchInput, python: string, driver: string): string {
  const { attempt, partIndex, spec } = input;
  const part = partAt(attempt, partIndex);
  const port = attempt.launch.rendezvousPort;
  const first = privatePorts(input);
  const start = [
    // The driver may need the cluster for its last save, so the shim stops it last (shim/stop.sh).
    `GPUMESH_SERVICE=1 ray start --disable-usage-stats ${rayResources(part, spec)}`,
    `--node-ip-address ${hostOf(part)} --node-name ${quoteWord(part.node)}`,
    ...(first === null ? [] : ["--min-worker-port 0 --max-worker-port 0 --dashboard-agent-listen-port 0"]),
  ].join(" ");
  const waitFor = `${python} -W ignore "$GPUMESH_ATTEMPT_DIR/${HELPER_NAME}"`;
  // On one machine, each node takes the first free name for its sockets (`_make_inc_temp` in ray/_private/node.py).
  const turn = isOnLoopback(attempt) ? `${waitFor} nodes ${partIndex} 2>/dev/null && ` : "";
  const guard = requireAuthentication(!attempt.needsAuthentication);
  if (partIndex > 0)
    return `${guard}until ${turn}${start} --address ${quoteWord(headAddress(attempt))} --block; do sleep 1; done`;
  const ports = first === null ? "" : ` --dashboard-port ${first} --ray-client-server-port ${first + 1}`;
  return `${guard}${start} --head --port ${port}${ports} >&2 && ${waitFor} nodes ${attempt.parts.length} && ${driver} && ${waitFor} jobs`;
}

function headAddress(attempt: Attempt): string {
  return hostAndPort(hostOf(partAt(attempt, 0)), attempt.launch.rendezvousPort);
}

export function rayEnvironment({ attempt }: LaunchInput): Readonly<Record<string, string>> {
  return {
    // It also overrides the --address of `ray job submit` (ray/dashboard/utils.py).
    RAY_ADDRESS: headAddress(attempt),
    // Ray checks each node every 3 s, and would give up on a paused one after five checks or 60 s (ray_config_def.h).
    RAY_health_check_failure_threshold: String(PAUSE_MS_MAX / 3_000),
    RAY_gcs_rpc_server_reconnect_timeout_s: String(PAUSE_MS_MAX / 1_000),
    RAY_AUTH_MODE: "token",
    RAY_AUTH_TOKEN: attempt.launch.token,
  };
}

export function rayHelper({ paths }: LaunchInput): LaunchFile {
  return { path: `${paths.attemptDir}/${HELPER_NAME}`, content: HELPER, mode: 0o644 };
}

/** Waits for the nodes of the cluster, or for the jobs of `ray job submit --no-wait`. */
const HELPER = `import os, subprocess, sys, time
import ray

def nodes():
    names = os.environ["GPUMESH_NODES"].split(",")
    for second in range(${JOIN_SECONDS_MAX}):
        joined = [node["NodeName"] for node in ray.nodes() if node["Alive"]]
        if len(joined) >= int(sys.argv[2]):
            return
        missing = ", ".join(name for name in names if name not in joined)
        if second % 30 == 10:
            print("gpumesh: Ray waits for " + missing, file=sys.stderr)
        time.sleep(1)
    sys.exit("Ray did not start on %s within ${JOIN_SECONDS_MAX} s: see the job's log from there" % missing)

def jobs():
    if not cluster.dashboard_url:
        return
    from ray.job_submission import JobSubmissionClient
    client = JobSubmissionClient()
    submitted = sorted((job for job in client.list_jobs() if job.submission_id), key=lambda job: job.start_time)
    for job in [job for job in submitted if not job.status.is_terminal()] or submitted[-1:]:
        if not job.status.is_terminal():
            subprocess.call(["ray", "job", "logs", "--follow", job.submission_id])
        while not client.get_job_status(job.submission_id).is_terminal():
            time.sleep(1)
        if client.get_job_status(job.submission_id) == "FAILED":
            sys.exit("Ray job %s failed: %s" % (job.submission_id, job.entrypoint))

if sys.argv[1] == "jobs" and os.path.getsize(os.environ["GPUMESH_STOP_FILE"]):
    sys.exit()
cluster = ray.init(logging_level="error", log_to_driver=False)
globals()[sys.argv[1]]()
`;

/**
 * What a Ray node offers its cluster, as options of `ray start`. Without an option, Ray takes the machine's value,
 * even if other jobs have a part of it: all CPUs and all memory, 30 % of it for objects
 * (ray/_private/resource_and_label_spec.py, `resolve`). By default a Ray task needs one CPU, also beside its GPU.
 */
function rayResources(part: Part, { shape, limits }: JobSpec): string {
  const cpus =
    limits?.cpus ?? (shape.kind === "share" ? Math.max(Math.ceil(part.slots), part.gpus.length) : undefined);
  const memoryMiB = limits?.memoryMiB ?? shape.memoryMiB;
  // Ray refuses less than 75 MiB (ray/_private/services.py).
  const objects = Math.max(75, Math.floor((memoryMiB ?? 0) * 0.3)) * MiB;
  return [
    `--num-gpus ${part.gpus.length}`,
    ...(cpus === undefined ? [] : [`--num-cpus ${Math.max(1, Math.floor(cpus))}`]),
    ...(memoryMiB === undefined
      ? []
      : [`--memory ${memoryMiB * MiB - objects} --object-store-memory ${objects}`]),
  ].join(" ");
}

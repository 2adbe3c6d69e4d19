import { FORMAT } from "../model/format.ts";
import { jobId, nodeId, session } from "../model/ids.ts";
import type { Attempt, JobSpec } from "../model/job/job.ts";
import { ranksOfPart } from "../model/job/ranks.ts";
import { isCredential, hideVariables, listUsedByPaths } from "../model/secrets/hidden-variables.ts";
import { namesOfSecrets } from "../model/secrets/secret.ts";
import type { LaunchRefused, PartLaunch, TaskLaunch } from "./launch-input.ts";
import { launchPart } from "./launch.ts";

export interface DryNode {
  /** Its address. */
  readonly host: string;
  readonly gpus: number;
}

export interface DryProcess {
  readonly node: string;
  /** `mpirun`, `rank 3`, `worker 0`, `ps 0`, `main`, `set-up` or `preparation`. */
  readonly name: string;
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Absolute paths. */
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Shows what would run on these nodes in the job's first attempt. It leaves out what only the nodes know, such as
 * their interfaces, and calls their GPUs `GPU-0` and so on. The ranks that `mpirun` starts follow after it.
 */
export function dryRun(given: JobSpec, nodes: readonly DryNode[]): readonly DryProcess[] | LaunchRefused {
  const spec = hideVariables(given, isCredential, () => "");
  const inPaths = listUsedByPaths(spec);
  // A path must stay absolute.
  const secrets = Object.fromEntries(
    namesOfSecrets(spec).map((name) => [name, inPaths.has(name) ? "/(secret)" : "(secret)"]),
  );
  const attempt = attemptOn(nodes, spec);
  const launches: PartLaunch[] = [];
  for (const partIndex of nodes.keys()) {
    const launch = launchPart({ job: jobId(1), spec, secrets, attempt, partIndex, paths: PATHS });
    if (launch.kind === "refused") return launch;
    launches.push(launch);
  }
  const first = launches.flatMap((launch, part) =>
    [launch.setup, launch.preparation].flatMap((task) =>
      task === null ? [] : [processOf(nodes[part], launch, task)],
    ),
  );
  const tasks = launches.flatMap((launch, part) =>
    launch.tasks.flatMap((task) => {
      const own = processOf(nodes[part], launch, task);
      return task.label === "mpirun" ? [own, ...ranksUnder(own, spec, launches, nodes)] : [own];
    }),
  );
  return [...first, ...tasks];
}

const PATHS = {
  attemptDir: "/var/lib/gpumesh/jobs/1.1",
  previousDir: null,
  dataSets: "/var/lib/gpumesh/data-sets",
  rshProgram: "gpumesh-rsh",
  path: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  home: "/root",
};

function attemptOn(nodes: readonly DryNode[], { shape }: JobSpec): Attempt {
  return {
    number: 1,
    fence: { epoch: 0, index: 1 },
    placedAt: 0,
    format: FORMAT,
    parts: nodes.map(({ host, gpus }) => ({
      node: nodeId(host),
      session: session(1),
      address: host.includes(":") ? `[${host}]:7480` : `${host}:7480`,
      hostname: host,
      network: null,
      gpus: Array.from({ length: gpus }, (_, index) => `GPU-${index}`),
      slots: shape.kind === "share" ? shape.slots : Math.max(1, gpus),
      progress: { kind: "assigned" },
    })),
    launch: { rendezvousPort: 29_400, token: "secret" },
    onNodeLost: "restart",
    previous: null,
  };
}

function processOf(node: DryNode | undefined, launch: PartLaunch, task: TaskLaunch): DryProcess {
  return {
    node: node?.host ?? "",
    name: task.label,
    argv: task.argv,
    environment: task.environment,
    stdout: `${launch.logDirectory}/${task.stdoutName}`,
    stderr: `${launch.logDirectory}/${task.stderrName}`,
  };
}

/** mpirun collects the output of its ranks. */
function ranksUnder(
  mpirun: DryProcess,
  spec: JobSpec,
  launches: readonly PartLaunch[],
  nodes: readonly DryNode[],
): readonly DryProcess[] {
  const line = mpirun.argv.at(-1) ?? "";
  return launches.flatMap(({ environment }, part) => {
    const { first, count } = ranksOfPart(spec, part);
    return Array.from({ length: count }, (_, local) => ({
      ...mpirun,
      node: nodes[part]?.host ?? "",
      name: `rank ${first + local}`,
      argv: ["/bin/sh", "-c", line],
      environment,
    }));
  });
}

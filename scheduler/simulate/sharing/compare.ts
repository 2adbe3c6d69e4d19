import { MIN_RUN_SECONDS_DEFAULT, type FairPreemption } from "../../../model/pool/pool-rules.ts";
import { UNSAVED_MS_MAX } from "../../../model/job/declared-saves.ts";
import { runInMesh } from "../queue/mesh.ts";
import type { Task, TaskEnd } from "../queue/task.ts";
import { runPolicy } from "../queue/timeline.ts";
import { measureSharing, type SharingMetrics } from "./metrics.ts";
import { SlurmPolicy, type SlurmSetup } from "./slurm.ts";
import { srsfPolicy } from "./srsf.ts";
import type { Workload } from "./workload.ts";

/** `off` and `fair` are the mesh's scheduler, without and with `preemption: fair`. The others that begin with `slurmQos` lack one of its settings. */
export const SHARING_POLICIES = [
  "off",
  "fair",
  "slurm",
  "slurmQos",
  "slurmQosAtStart",
  "slurmQosNoWithin",
  "srsf",
] as const;
export type SharingPolicy = (typeof SHARING_POLICIES)[number];

/** `preemption: fair` with its defaults. */
export const FAIR_PREEMPTION: FairPreemption = { minRunSeconds: MIN_RUN_SECONDS_DEFAULT };

/** A busy mesh decides at each report. This is often enough to find every job while its save is fresh. */
const OFTEN = { decideEveryMs: UNSAVED_MS_MAX };

/** The policies that the mesh's scheduler runs. */
export const MESH_OPTIONS = { off: OFTEN, fair: { ...OFTEN, preemption: FAIR_PREEMPTION } } as const;
export type MeshPolicy = keyof typeof MESH_OPTIONS;

type Run = (workload: Workload, onEnded: (jobs: number) => void) => readonly TaskEnd[];

const RUNS: Readonly<Record<SharingPolicy, Run>> = {
  off: ({ tasks, cluster }, onEnded) => runInMesh(tasks, cluster, { ...MESH_OPTIONS.off, onEnded }),
  fair: ({ tasks, cluster }, onEnded) => runInMesh(tasks, cluster, { ...MESH_OPTIONS.fair, onEnded }),
  slurm: (workload, onEnded) => runPolicy(workload.tasks, new SlurmPolicy(workload), onEnded),
  slurmQos: withQos({ within: "recalculated" }),
  slurmQosAtStart: withQos({ within: "atStart" }),
  slurmQosNoWithin: withQos({}),
  srsf: (workload, onEnded) => runPolicy(workload.tasks, srsfPolicy(workload), onEnded),
};

/** Resumable jobs are in the preemptible QOS, except those that their users declare short. */
function withQos(settings: Pick<SlurmSetup, "within">): Run {
  const isPreemptible = ({ hasCheckpoint, isDeclaredShort }: Task): boolean =>
    hasCheckpoint && !isDeclaredShort;
  return (workload, onEnded) =>
    runPolicy(workload.tasks, new SlurmPolicy(workload, { ...settings, isPreemptible }), onEnded);
}

/** Runs the workload under the policy, in virtual time. `onEnded` gets the number of jobs that have ended. */
export function simulateSharing(
  workload: Workload,
  policy: SharingPolicy,
  onEnded: (jobs: number) => void = () => {},
): SharingMetrics {
  return measureSharing(RUNS[policy](workload, onEnded), workload);
}

import { MIN_RUN_SECONDS_DEFAULT, type FairPreemption } from "../../model/pool/pool-rules.ts";
import { UNSAVED_MS_MAX } from "../../model/job/declared-saves.ts";
import { runInMesh } from "../queue/mesh.ts";
import type { TaskEnd } from "../queue/task.ts";
import { runPolicy } from "../queue/timeline.ts";
import { measureSharing, type SharingMetrics } from "./metrics.ts";
import { slurmPolicy } from "./slurm.ts";
import { srsfPolicy } from "./srsf.ts";
import type { Workload } from "./workload.ts";

/** `off` and `fair` are the mesh's scheduler, without and with `preemption: fair`. */
export const SHARING_POLICIES = ["off", "fair", "slurm", "srsf"] as const;
export type SharingPolicy = (typeof SHARING_POLICIES)[number];

/** `preemption: fair` with its defaults. */
export const FAIR_PREEMPTION: FairPreemption = { minRunSeconds: MIN_RUN_SECONDS_DEFAULT };

/** A busy mesh decides at each report. This is often enough to find every job while its save is fresh. */
const OFTEN = { decideEveryMs: UNSAVED_MS_MAX };

/** The policies that the mesh's scheduler runs. */
export const MESH_OPTIONS = { off: OFTEN, fair: { ...OFTEN, preemption: FAIR_PREEMPTION } } as const;
export type MeshPolicy = keyof typeof MESH_OPTIONS;

const RUNS: Readonly<Record<SharingPolicy, (workload: Workload) => readonly TaskEnd[]>> = {
  off: ({ tasks, cluster }) => runInMesh(tasks, cluster, MESH_OPTIONS.off),
  fair: ({ tasks, cluster }) => runInMesh(tasks, cluster, MESH_OPTIONS.fair),
  slurm: (workload) => runPolicy(workload.tasks, slurmPolicy(workload)),
  srsf: (workload) => runPolicy(workload.tasks, srsfPolicy(workload)),
};

/** Runs the workload under the policy, in virtual time. */
export function simulateSharing(workload: Workload, policy: SharingPolicy): SharingMetrics {
  return measureSharing(RUNS[policy](workload), workload);
}

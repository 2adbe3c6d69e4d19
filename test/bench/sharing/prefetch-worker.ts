import { parentPort, workerData } from "node:worker_threads";
import type { MeshPolicy } from "../../../scheduler/simulate/sharing/compare.ts";
import { simulatePrefetch } from "../../../scheduler/simulate/sharing/prefetch.ts";
import type { Workload } from "../../../scheduler/simulate/sharing/workload.ts";

/** One run of `bench prefetch`, in a thread of its own. It answers with its counts. */
const { workload, policy } = workerData as { readonly workload: Workload; readonly policy: MeshPolicy };
parentPort?.postMessage(simulatePrefetch(workload, policy), []);

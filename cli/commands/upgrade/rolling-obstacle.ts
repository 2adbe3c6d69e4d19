import {
  compareWithLastRelease,
  FORMAT_PROBE_JOB,
  LEDGER_SCRIPT,
  listOldJobs,
  showsOldFormat,
  type RollingObstacle,
} from "../../../migration/rolling.ts";
import type { Mesh } from "../../client/client.ts";
import { onEachNode, outputOnNode } from "./machine.ts";

/**
 * Why the mesh cannot be upgraded past the last release while it runs; null if it can.
 *
 * @param isForOneNode once a rollout has begun, its nodes do not each ask all others again
 */
export async function findRollingObstacle(mesh: Mesh, isForOneNode = false): Promise<RollingObstacle | null> {
  const nodes = (await mesh.nodes()).filter(({ state }) => state !== "lost");
  const old = nodes.filter(({ version }) => compareWithLastRelease(version) < 0);
  if (old.length > 0) return { kind: "old nodes", nodes: old.map(({ name }) => name) };
  if (!nodes.some(({ version }) => compareWithLastRelease(version) === 0)) return null;
  if (isForOneNode && nodes.some(({ version }) => compareWithLastRelease(version) > 0)) return null;

  // The format stays old for a while if the last old node was lost or removed.
  const probe = { requestId: crypto.randomUUID(), jobFile: FORMAT_PROBE_JOB };
  const faults = await mesh.dryRun({ submitJobs: { jobs: [probe] } });
  if (faults.flat().some(showsOldFormat)) return { kind: "old format" };

  const busy = nodes.filter(({ jobs }) => jobs.length > 0).map(({ name }) => name);
  // A node that does not answer is skipped by the rollout too.
  const ledgers = await onEachNode(busy, (name) => outputOnNode(mesh, name, LEDGER_SCRIPT).catch(() => ""));
  const running = new Set(nodes.flatMap(({ jobs }) => jobs));
  const jobs = running.intersection(new Set([...ledgers.values()].flatMap((one) => listOldJobs(one))));
  return jobs.size === 0 ? null : { kind: "old attempts", jobs: [...jobs].toSorted((a, b) => a - b) };
}

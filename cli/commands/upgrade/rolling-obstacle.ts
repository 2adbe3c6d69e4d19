import {
  compareWithLastRelease,
  FORMAT_PROBE_JOB,
  LEDGER_SCRIPT,
  readLedger,
  showsOldFormat,
  type RollingObstacle,
} from "../../../migration/rolling.ts";
import type { Mesh, Node } from "../../client/client.ts";
import { onEachNode, outputOnNode } from "./machine.ts";

/**
 * Why the mesh cannot be upgraded past the last release while it runs; null if it can.
 *
 * @param isForOneNode once a rollout has begun, its nodes do not each ask all others again
 */
export async function findRollingObstacle(mesh: Mesh, isForOneNode = false): Promise<RollingObstacle | null> {
  const all = await mesh.nodes();
  const nodes = all.filter(({ state }) => state !== "lost");
  const old = nodes.filter(({ version }) => compareWithLastRelease(version) < 0);
  if (old.length > 0) return { kind: "old nodes", nodes: old.map(({ name }) => name) };
  if (!nodes.some(({ version }) => compareWithLastRelease(version) === 0)) return null;
  const upgraded = nodes.filter(({ version }) => compareWithLastRelease(version) > 0);
  // An upgraded leader would have migrated a mesh with an obstacle.
  const { leader } = await mesh.status();
  if (upgraded.some(({ name }) => isForOneNode || name === leader)) return null;

  // The format stays old for a while if the last old node was lost or removed.
  const probe = { requestId: crypto.randomUUID(), jobFile: FORMAT_PROBE_JOB };
  const faults = await mesh.dryRun({ submitJobs: { jobs: [probe] } });
  if (faults.flat().some(showsOldFormat)) return { kind: "old format" };

  return findOldAttempts(
    mesh,
    all.filter(({ jobs }) => jobs.length > 0),
  );
}

/** The leader counts the attempts of lost nodes too, so one that no ledger shows may be old. */
async function findOldAttempts(mesh: Mesh, busy: readonly Node[]): Promise<RollingObstacle | null> {
  const asked = busy.filter(({ state }) => state !== "lost").map(({ name }) => name);
  const ledgers = await onEachNode(asked, (name) =>
    outputOnNode(mesh, name, LEDGER_SCRIPT).then(readLedger, () => null),
  );
  const seen = [...ledgers.values()].flatMap((attempts) => attempts ?? []);
  const old = listJobs(busy).filter((id) => seen.some(({ job, isOld }) => job === id && isOld));
  if (old.length > 0) return { kind: "old attempts", jobs: old };

  const isUnseen = (id: number): boolean => !seen.some(({ job }) => job === id);
  const silent = busy.filter(({ name, jobs }) => !ledgers.get(name) && jobs.some(isUnseen));
  if (silent.length === 0) return null;
  return {
    kind: "unknown attempts",
    nodes: silent.map(({ name }) => name),
    jobs: listJobs(silent).filter(isUnseen),
  };
}

function listJobs(nodes: readonly Node[]): readonly number[] {
  return [...new Set(nodes.flatMap(({ jobs }) => jobs))].toSorted((a, b) => a - b);
}

// Parts on the machine that has a job's shared folder use it directly. No sftp-server stands for their ranks, so the part that
// lends the folder looks for their processes.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { lendsCode } from "../../../launch/shared-folder.ts";
import { mainId } from "../../../model/job/components.ts";
import type { LaunchChoice } from "../../../model/job/job.ts";
import type { PartHandle } from "../../executor/executor.ts";
import { tokenEntry } from "../../executor/part-folder.ts";
import { isFrozenProcess } from "../../executor/processes/command-group.ts";
import { findTaggedProcesses, listMarkedProcesses } from "../../executor/processes/tagged-processes.ts";
import { attemptKey, type AssignedEntry } from "../ledger.ts";

const LOOK_MS = 50;
/** No snapshot freezes ranks for so long, so their daemon is gone. */
const FROZEN_MS_MAX = 6_000;

/** The name of the attempt's folder that has the job's shared working directory. */
export function nameCodeAttempt({ job, spec, attempt }: AssignedEntry): string {
  return attemptKey(mainId({ id: job, spec }), attempt.number);
}

/** That folder, for a part that borrows it on its machine; null for any other part. */
export function findNeighbourDir(entry: AssignedEntry): string | null {
  const { sameMachine, parts } = entry.attempt;
  const isNeighbour = sameMachine?.nodes.includes(parts[entry.partIndex]?.node ?? "");
  return sameMachine && isNeighbour ? join(sameMachine.jobsDir, nameCodeAttempt(entry)) : null;
}

/** Marks all processes of the attempt on this node. */
export function makePartToken({ token }: Pick<LaunchChoice, "token">, node: string): string {
  return `${token}.${node}`;
}

/** The sidecars that borrow the part's folder on its own node. No other node could freeze them for a snapshot. */
export function listLocalSidecars(entry: AssignedEntry, jobsDir: string): readonly PartHandle[] {
  const { nearSidecars = [], number, parts } = entry.attempt;
  return nearSidecars
    .filter(({ node }) => node === parts[entry.partIndex]?.node && lendsCode(entry))
    .map((sidecar) => {
      const id = attemptKey(sidecar.job, number);
      return { id, dir: join(jobsDir, id), token: makePartToken(sidecar, sidecar.node) };
    });
}

/** The processes of the parts that borrow this one's folder on its machine. */
export function listNeighbourPids(entry: AssignedEntry): readonly number[] {
  return listMarkedProcesses(listTags(entry));
}

/** Waits until those processes have ended, or write no more. */
export async function awaitNeighbours(entry: AssignedEntry, waitMsMax: number): Promise<void> {
  const beganMs = performance.now();
  let ranAtMs = beganMs;
  while (performance.now() < Math.min(beganMs + waitMsMax, ranAtMs + FROZEN_MS_MAX)) {
    const pids = (await Promise.all(listTags(entry).map((tag) => findTaggedProcesses(tag)))).flat();
    if (pids.length === 0) return;
    if (!pids.every(isFrozenProcess)) ranAtMs = performance.now();
    await sleep(LOOK_MS);
  }
}

function listTags(entry: AssignedEntry): readonly string[] {
  if (!lendsCode(entry)) return [];
  const { sameMachine, nearSidecars = [], launch } = entry.attempt;
  const own = (sameMachine?.nodes ?? []).map((node) => ({ node, token: launch.token }));
  return [...own, ...nearSidecars].map((part) => tokenEntry({ token: makePartToken(part, part.node) }));
}

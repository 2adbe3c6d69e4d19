import { existsSync } from "node:fs";
import type { RecoverMesh } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";
import { LevelLog } from "../raft/log/level-log.ts";
import { PROPOSAL_ID_BYTES } from "../raft/proposals.ts";
import type { RaftLog } from "../raft/log/raft-log.ts";
import { otherVoters, recoveryBatch } from "../raft/log/recovery-batch.ts";
import { Directory } from "../mesh/members/directory.ts";
import type { DataFolder } from "../setup/data-folder.ts";
import { SetupError } from "../setup/data-folder.ts";
import { lockDataFolder } from "../setup/lock.ts";
import { MigratingState } from "../state-store/migrating-state.ts";
import { encodeCommand } from "../state-store/store.ts";

/**
 * What one member has on disk. The survivor with the highest last term continues; if these are equal, the one with the
 * longest log.
 */
export interface Holding {
  readonly meshId: string;
  readonly name: string;
  readonly number: number;
  /** The newest term that the member knows. */
  readonly term: number;
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly commit: number;
  readonly applied: number;
  readonly recoveryEpoch: number;
  readonly voters: readonly string[];
  /** The number of jobs, including those in log entries that are not applied yet. */
  readonly jobs: number;
  /** The voters that are excluded if this one continues alone. */
  readonly others: readonly string[];
}

/** Reads the state in a stopped daemon's folder, and changes nothing. Throws a SetupError or LogError. */
export function readHolding(folder: DataFolder): Promise<Holding> {
  return withLog(folder, async (_log, holding) => holding);
}

/**
 * Makes the stopped daemon of this folder the only voter of its mesh, in a new recovery epoch. That is one synced batch
 * at the end of its log. Returns the state before the change. Throws a SetupError or LogError.
 */
export function recoverMember(folder: DataFolder, now: () => number): Promise<Holding> {
  return withLog(folder, async (log, holding) => {
    const { meshId, name, number } = holding;
    const leftBehind = otherVoters(log.recovered, number);
    const command: RecoverMesh = { kind: "recoverMesh", at: now(), survivor: nodeId(name), leftBehind };
    // The new epoch comes first. After a crash between the two steps, this member then no longer talks to the excluded
    // ones.
    await log.identity.enterEpoch(holding.recoveryEpoch + 1);
    await log.append(recoveryBatch(log.recovered, number, encodeCommand(command)));
    const directory = folder.readDirectory();
    const members = directory?.members() ?? [];
    // The member remains a voter and knows no other voter.
    const remaining = members
      .filter((member) => !leftBehind.includes(member.number))
      .map((member) => ({ ...member, raftRole: member.number === number ? "voter" : "client" }) as const);
    await folder.writeDirectory(new Directory(meshId, remaining, directory?.witnesses()));
    return holding;
  });
}

/** Does the work on the log of a stopped daemon. Throws a SetupError or LogError. */
export async function withLog<T>(
  folder: DataFolder,
  work: (log: RaftLog, holding: Holding) => Promise<T>,
): Promise<T> {
  const config = folder.readConfig();
  if (config === null) throw new SetupError(`${folder.path} is not the data folder of a daemon`);
  if (!existsSync(folder.raft))
    throw new SetupError(
      `${folder.path} holds no replicated state, because ${config.name} was neither a voter nor a learner. Recover on a node that was a voter or a learner`,
    );
  const unlock = await lockDataFolder(folder);
  try {
    const state = new MigratingState();
    const restoration = state.restore();
    const log = await LevelLog.open(folder.raft, {
      onFatal: () => undefined,
      onRecord: (key, value) => restoration.put(key, value),
    });
    try {
      restoration.finish();
      const holding = holdingOf(log, state, config);
      return await work(log, holding);
    } finally {
      await log.close();
    }
  } finally {
    await unlock();
  }
}

function holdingOf(
  { recovered, lastIndex }: RaftLog,
  state: MigratingState,
  { meshId, name }: { readonly meshId: string; readonly name: string },
): Holding {
  const { hardState, applied, entries, start } = recovered;
  for (const { index, term, type, data } of entries) {
    if (index <= applied.index || type !== "EntryNormal" || data.length === 0) continue;
    state.apply({ index, term, data: data.subarray(PROPOSAL_ID_BYTES) });
  }
  const { view } = state;
  const number = view.nodes.get(nodeId(name))?.number;
  if (number === undefined)
    throw new SetupError(
      `cannot recover on ${name}: its copy of the mesh state does not list it as a node. Recover on another surviving node`,
    );
  const nameOf = (member: number): string => view.nodeByNumber(member)?.id ?? `member ${member}`;
  return {
    meshId,
    name,
    number,
    term: hardState.term,
    lastTerm: entries.at(-1)?.term ?? start.term,
    lastIndex,
    commit: hardState.commit,
    applied: applied.index,
    recoveryEpoch: view.mesh?.recoveryEpoch ?? 0,
    voters: applied.confState.voters.map(nameOf),
    jobs: view.jobs.size,
    others: otherVoters(recovered, number).map(nameOf),
  };
}

import { existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { PER_EPOCH, restoreEpochAt } from "../../../model/backup.ts";
import type { RecoverMesh } from "../../../model/command.ts";
import type { NodeRecord } from "../../../model/node/node.ts";
import { trustedAuthorities } from "../../../model/secrets/ca-rotation.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import type { Backup } from "../../backup/backup.ts";
import { membersOfMesh, removedFrom, usersFrom } from "../../leader/membership.ts";
import { Directory } from "../../mesh/members/directory.ts";
import { LevelLog } from "../../raft/log/level-log.ts";
import { recoveryBatch } from "../../raft/log/recovery-batch.ts";
import { CERTIFICATE_DAYS, createKeyAndRequest, issueCertificate } from "../../security/ca.ts";
import { writeDaemonCredentials, type Credentials } from "../../security/credentials-store.ts";
import {
  checkConfig,
  SETTINGS_DEFAULT,
  SetupError,
  type DataFolder,
  type NodeSettings,
} from "../../setup/data-folder.ts";
import { checkAddress } from "../../setup/free-address.ts";
import { makePortKey } from "../../setup/installer-endpoint.ts";
import { listenAddress } from "../../setup/listen-address.ts";
import { lockDataFolder } from "../../setup/lock.ts";
import { encodeCommand } from "../../state-store/store.ts";
import { findSurvivors, whyNotRestore } from "./survivors.ts";

const RECORDS_PER_WRITE = 4_096;

/** Throws a SetupError if the folder has a node's data. */
export function mustBeUnused(folder: DataFolder): void {
  if (folder.readConfig() === null && !existsSync(folder.raft)) return;
  const path = shellWord(folder.path);
  throw new SetupError(
    `${folder.path} already holds a node, so nothing was changed. If that node is a voter, its state is newer than a backup; to use that state: gpumesh mesh recover --data ${path}. ` +
      `To restore anyway, stop its daemon and move the folder away`,
  );
}

/**
 * The node that this machine becomes. Workers call only the voters that they know, so it takes the name of one.
 *
 * @param wanted counts only if it is a voter's name, unless the operator gave it
 */
export function chooseNode({ view, members }: Backup, wanted: string, isGiven: boolean): NodeRecord {
  const nodes = [...view.nodes.values()].filter(
    ({ leftBehindAt, leaving }) => leftBehindAt === null && !leaving,
  );
  const voters = nodes
    .filter(({ number }) => members.voters.includes(number))
    .toSorted((a, b) => a.number - b.number);
  const isWanted = ({ id }: NodeRecord): boolean => id === wanted;
  const chosen = isGiven ? nodes.find(isWanted) : (voters.find(isWanted) ?? voters[0]);
  if (chosen !== undefined) return chosen;
  throw new SetupError(
    `the backup has no node ${wanted}; give one of its voters with --name: ${voters.map(({ id }) => id).join(", ")}`,
  );
}

/** The voters that a restore as `self` leaves behind. */
export function excludedNodes({ view, members }: Backup, self: NodeRecord): readonly NodeRecord[] {
  const numbers = [...members.voters, ...(members.outgoing ?? [])];
  return [...view.nodes.values()].filter((node) => node !== self && numbers.includes(node.number));
}

interface RestoreOptions {
  readonly backup: Backup;
  readonly self: NodeRecord;
  readonly folder: DataFolder;
  readonly settings: NodeSettings;
  readonly now: () => number;
}

/** Makes the folder that of the mesh's only voter. A refusal is a SetupError, and changes nothing. */
export async function restoreMesh({ backup, self, folder, settings, now }: RestoreOptions): Promise<void> {
  const { view, mesh, takenAt } = backup;
  const { pool, spot } = self.facts ?? SETTINGS_DEFAULT;
  const config = { meshId: mesh.id, pool, spot, ...settings, name: self.id };
  checkConfig(config);
  const credentials = await issueCredentials(backup, self, now());
  const members = membersOfMesh(view, backup.members, new Directory(mesh.id, []));
  const excluded = excludedNodes(backup, self);
  const refusal = whyNotRestore(
    await findSurvivors(members, credentials),
    [self, ...excluded].map(({ id }) => id),
  );
  if (refusal !== null) throw new SetupError(`nothing was changed, because ${refusal}`);
  const at = now();
  const restoreEpoch = restoreEpochAt(at);
  if (at < takenAt || restoreEpoch <= mesh.recoveryEpoch)
    throw new SetupError(
      `cannot restore: this machine's clock (${formatInstant(at)}) is behind the backup's (${formatInstant(takenAt)}), and new job IDs are derived from the clock. Set the clock, then try again`,
    );
  await checkAddress(listenAddress(config), "nothing was changed. Give another HOST:PORT with --advertise");

  const leftBehind = excluded.map(({ number }) => number);
  // This node keeps its old address here. If it has a new one, its daemon therefore announces that to the workers.
  const remaining = members
    .filter(({ number }) => !leftBehind.includes(number))
    .map((member) => ({ ...member, raftRole: member.number === self.number ? "voter" : "client" }) as const);
  await folder.create();
  const unlock = await lockDataFolder(folder);
  try {
    mustBeUnused(folder);
    const draft = `${folder.raft}.restoring`;
    await writeLog(draft, backup, self, {
      kind: "recoverMesh",
      at,
      survivor: self.id,
      leftBehind,
      restoreEpoch,
    });
    await folder.writeDirectory(
      new Directory(mesh.id, remaining, undefined, removedFrom(view, backup.members), usersFrom(view)),
    );
    await writeDaemonCredentials(folder.identity, credentials);
    await makePortKey(folder, config);
    // Up to here, the same command can begin again after a crash.
    await rename(draft, folder.raft);
    await folder.writeConfig(config);
  } finally {
    await unlock();
  }
}

/** A new log: the backup as its snapshot, then the batch of a recovery. */
async function writeLog(
  path: string,
  { records }: Backup,
  self: NodeRecord,
  command: Required<RecoverMesh>,
): Promise<void> {
  const epoch = command.restoreEpoch;
  // Sessions and the versions of set-up tasks are indexes, so those must be new too.
  const start = { index: epoch * PER_EPOCH.logEntries, term: epoch * PER_EPOCH.terms };
  const confState = {
    voters: [self.number],
    votersOutgoing: [],
    learners: [],
    learnersNext: [],
    autoLeave: false,
  };
  const applied = { ...start, confState };
  const hardState = { term: start.term, vote: 0, commit: start.index };
  await rm(path, { recursive: true, force: true });
  const log = await LevelLog.open(path, { onFatal: () => undefined });
  try {
    await log.identity.enterEpoch(epoch);
    const staged = log.stage();
    for (let at = 0; at < records.length; at += RECORDS_PER_WRITE)
      await staged.put(records.slice(at, at + RECORDS_PER_WRITE));
    const batch = recoveryBatch(
      { start, entries: [], hardState, applied },
      self.number,
      encodeCommand(command),
    );
    await log.append({ ...batch, install: { point: applied, staged } });
  } finally {
    await log.close();
  }
}

async function issueCredentials({ mesh }: Backup, self: NodeRecord, now: number): Promise<Credentials> {
  const { privateKeyPem, requestPem } = await createKeyAndRequest(self.id);
  const identity = {
    meshId: mesh.id,
    role: "daemon",
    name: self.id,
    ...(self.numbered && { member: self.number }),
  } as const;
  const issued = await issueCertificate(mesh.authority, {
    ...identity,
    requestPem,
    days: CERTIFICATE_DAYS,
    now: new Date(now),
  });
  if (issued.kind === "fault") throw new SetupError(issued.message);
  return { authorityPem: trustedAuthorities(mesh), certificatePem: issued.certificatePem, privateKeyPem };
}

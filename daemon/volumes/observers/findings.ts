import type { FolderWarningKind } from "../../../model/job/folder-warning.ts";
import { shellWord } from "../../../model/text/shell-word.ts";

/** `ownDatabases` are those that a node has written, which is harmless until a second node does. */
export type FindingKind =
  | "unreadable"
  | "diskFull"
  | "slowReads"
  | "oldVersionOpen"
  | "lockIgnored"
  | "slowLock"
  | "stuckLock"
  | "database"
  | "ownDatabases"
  | "wipedBytes"
  | "torn"
  | "tornLog";

/** The files that one session has found, relative to the working directory. */
export type Findings = Partial<Record<FindingKind, readonly string[]>>;

export interface NodeFindings extends Findings {
  /** Any text that tells the mounting nodes apart. */
  readonly node: string;
}

export type Warnings = Partial<Record<FolderWarningKind, string>>;

const NAMED_MAX = 4;

/** A job's result could differ from that on a shared disk, so its attempt fails. The first that was found gives the reason. */
const CONFLICTS: readonly (readonly [FindingKind, (paths: string) => string])[] = [
  [
    "database",
    (paths) =>
      `several nodes use the SQLite database ${paths} in the shared folder, where its locks hold only within a node. Let one node use it, or give each its own copy in $TMPDIR`,
  ],
  [
    "oldVersionOpen",
    (paths) =>
      `cannot open ${paths} in the shared folder: another node has replaced or deleted it, and this node still has the old version open or mapped. Give each version a new name, or close the old one first`,
  ],
  [
    "lockIgnored",
    (paths) =>
      `several nodes lock or write ${paths} in the shared folder, where its lock holds only within a node. Lock a separate file with flock, and name it *.lock, or let only one node write`,
  ],
  [
    "stuckLock",
    (paths) =>
      `a node has waited too long for ${paths} in the shared folder. A node holds that lock for as long as it has the file open: close the file after each use, or keep it in $TMPDIR`,
  ],
  [
    "torn",
    (paths) =>
      `several nodes append to ${paths} in the shared folder, and one write was cut in two, so records may be mixed. Write one file for each rank`,
  ],
  [
    "wipedBytes",
    (paths) =>
      `several nodes write to one page of ${paths} in the shared folder, as through a memory map, and one has wiped the bytes of another. Write one file for each rank`,
  ],
];

/** Joins the sessions of an attempt. The texts have no counts or times, because `gpumesh run` prints each new one. */
export function describeFindings(sessions: readonly NodeFindings[], firstNode: string): Warnings {
  const all: readonly Findings[] = [...sessions, { database: findCommonDatabases(sessions) }];
  const list = (kind: FindingKind): readonly string[] => {
    const paths = new Set(all.flatMap((findings) => findings[kind] ?? []));
    return [...paths].slice(0, NAMED_MAX).map((path) => path.replaceAll(/\p{Cc}/gu, "?"));
  };
  const [unreadable] = list("unreadable");
  const [unwritten] = list("diskFull");
  const [conflict] = CONFLICTS.flatMap(([kind, describe]) =>
    list(kind).length > 0 ? describe(list(kind).join(", ")) : [],
  );
  const [slowLocks, tornLogs] = [list("slowLock").join(", "), list("tornLog").join(", ")];
  const contended = [
    slowLocks &&
      `a node has waited over a minute for ${slowLocks} in the shared folder. A node holds that lock for as long as it has the file open, and programs that only read the file, such as cp and tar, wait too`,
    tornLogs &&
      `several nodes append to ${tornLogs} in the shared folder, so some lines may be mixed. Write one log for each rank`,
  ]
    .filter(Boolean)
    .join("; ");
  const slow = list("slowReads");
  const outermost = slow.filter((path) => !slow.some((other) => path.startsWith(`${other}/`)));
  const options = outermost.map((path) => `--data ${shellWord(`./${path}`)}`).join(" ");
  return {
    ...(conflict && { unreadable: conflict }),
    ...(unreadable && {
      unreadable: `cannot read ${unreadable} in the shared folder: I/O error on the disk of ${firstNode}. To keep jobs off that disk: gpumesh node drain ${firstNode}`,
    }),
    ...(unwritten && {
      diskFull: `cannot write ${unwritten} in the shared folder: the disk of ${firstNode} is full. Keep fewer saves, or see what takes the space: gpumesh mesh storage`,
    }),
    ...(contended && { locked: contended }),
    ...(options && {
      slowReads: `nodes spend much of their time reading uploaded files through the shared folder. To put those on each node's disk, submit the job with ${options}. They are then read-only. For local speed, resolve each path once, as Path(...).resolve() does`,
    }),
  };
}

function findCommonDatabases(sessions: readonly NodeFindings[]): readonly string[] {
  const uses = sessions.flatMap(({ node, ownDatabases = [] }) =>
    ownDatabases.map((path) => ({ node, path })),
  );
  const lastUser = new Map(uses.map(({ path, node }) => [path, node]));
  return uses.filter(({ path, node }) => lastUser.get(path) !== node).map(({ path }) => path);
}

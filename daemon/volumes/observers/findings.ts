import type { FolderWarningKind } from "../../../model/job/folder-warning.ts";
import { shellWord } from "../../../model/text/shell-word.ts";

/**
 * The files that one session has found, relative to the working directory. `lockFiles` are those that its node has used,
 * which is harmless until a second node does.
 */
export type Findings = Partial<Record<FolderWarningKind | "lockFiles", readonly string[]>>;

export interface NodeFindings extends Findings {
  /** Any text that tells the mounting nodes apart. */
  readonly node: string;
}

export type Warnings = Partial<Record<FolderWarningKind, string>>;

const NAMED_MAX = 4;

/** Joins the sessions of an attempt. The texts have no counts or times, because `gpumesh run` prints each new one. */
export function describeFindings(sessions: readonly NodeFindings[], firstNode: string): Warnings {
  const all: readonly Findings[] = [...sessions, { locked: findCommonLocks(sessions) }];
  const list = (kind: FolderWarningKind): readonly string[] => {
    const paths = new Set(all.flatMap((findings) => findings[kind] ?? []));
    return [...paths].slice(0, NAMED_MAX).map((path) => path.replaceAll(/\p{Cc}/gu, "?"));
  };
  const [unreadable] = list("unreadable");
  const [unwritten] = list("diskFull");
  const replaced = list("replaced").join(", ");
  const locked = list("locked").join(", ");
  const slow = list("slowReads");
  const outermost = slow.filter((path) => !slow.some((other) => path.startsWith(`${other}/`)));
  const options = outermost.map((path) => `--data ${shellWord(`./${path}`)}`).join(" ");
  return {
    ...(unreadable && {
      unreadable: `cannot read ${unreadable} in the shared folder: I/O error on the disk of ${firstNode}. To keep jobs off that disk: gpumesh node drain ${firstNode}`,
    }),
    ...(unwritten && {
      diskFull: `cannot write ${unwritten} in the shared folder: the disk of ${firstNode} is full. Keep fewer saves, or see what takes the space: gpumesh mesh storage`,
    }),
    ...(replaced && {
      replaced: `a node examined or opened ${replaced} in the shared folder while it still had an older version open or mapped, so it may have read a mix of both. Give each version a new name, or close the old one first`,
    }),
    ...(locked && {
      locked: `several nodes lock ${locked} in the shared folder, where a lock holds only within its node, so they may overwrite each other's work. Let only one node write there, or give each its own copy in $TMPDIR`,
    }),
    ...(options && {
      slowReads: `nodes spend much of their time reading uploaded files through the shared folder. To put those on each node's disk, submit the job with ${options}. They are then read-only. For local speed, resolve each path once, as Path(...).resolve() does`,
    }),
  };
}

function findCommonLocks(sessions: readonly NodeFindings[]): readonly string[] {
  const uses = sessions.flatMap(({ node, lockFiles = [] }) => lockFiles.map((path) => ({ node, path })));
  const lastUser = new Map(uses.map(({ path, node }) => [path, node]));
  return uses.filter(({ path, node }) => lastUser.get(path) !== node).map(({ path }) => path);
}

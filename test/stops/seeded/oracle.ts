import {
  apply,
  dateSave,
  describeContent,
  describeEntry,
  isFileOperation,
  type Entry,
  type Folder,
} from "./journal.ts";

/** A save that the next one follows sooner is due only if the mesh has reported it. */
export const TIME_TO_STORE_MS = 10_000;
const ENTRIES_SHOWN = 6;
const DRAFT = /\/tmp-|\.tmp$/;

/** One attempt of a job. */
export interface Run {
  /** The folder of each rank at the start. */
  readonly found: readonly Folder[];
  readonly entries: readonly Entry[];
  readonly hasLostNode: boolean;
  /** Its save on SIGTERM never ends. */
  readonly hangs?: boolean;
  /** The time of the newest checkpoint that the mesh had reported on two nodes before the run's end; 0 for none. Unix ms. */
  readonly replicatedAtMs: number;
}

export interface History {
  readonly runs: readonly Run[];
  readonly marks: boolean;
  /** Its mark is the last file of a save. */
  readonly isNamed?: boolean;
  /** The checkpoint directory. Absent if it is the whole folder. */
  readonly directory?: string;
  /** Whether the rank's folder is to have the path, if the program has written it. */
  readonly concerns: (rank: number, path: string) => boolean;
}

export interface Fault {
  readonly kind:
    | "no instant"
    | "save lost"
    | "half a save"
    | "work lost"
    | "preparation kept"
    | "server gone";
  /** It counts from 0. */
  readonly run: number;
  readonly detail: string;
}

/** The folder after an entry, or at the start of a run. */
interface Instant {
  readonly folder: Folder;
  readonly entry?: Entry;
}

/**
 * Checks the folder that each run has found against the journal of the runs before. It knows no rule of gpumesh.
 *
 * 1. The folder equals one instant of the journal.
 * 2. That instant is no earlier than the last declared save. After a lost node, only replicated saves count.
 * 3. If the program marks its saves, the instant is not inside a save.
 * 4. After a stop or a crash, it is the last instant, unless something of a save was written since the last declared one.
 * 5. Until the program writes a file in its checkpoint directory, the only instant is the job's start, and rule 4 does not hold. A shared
 *    disk would keep half a preparation, which the program takes for whole. An undisturbed run has all of it.
 *
 * It excuses these things:
 *
 * - A file that the program only appends to may be of a later instant than the rest.
 * - A program that hangs until it is killed may outlive its server.
 * - Rule 3 holds from the first declared save on. Before it, there is nothing to go back to.
 * - For rule 3, a save begins with its first entry that is no draft. No program loads a draft.
 * - Rule 2 leaves out a save that the next one follows within `TIME_TO_STORE_MS`, unless the mesh has reported it.
 * - A `best.pt` that is never finished counts as a begun save. Half of it would be a wrong result.
 * - A named file declares nothing if SIGKILL follows within that time, or a SIGTERM without a handler is already on its way.
 *   Nobody can tell whether that file was finished.
 */
export function findFault(history: History): Fault | undefined {
  let past: readonly Instant[] = [];
  let replicatedAtMs = 0;
  for (const [index, run] of history.runs.entries()) {
    const unanswered = run.entries.find(({ kind }) => kind === "no answer");
    if (unanswered !== undefined && !run.hasLostNode && run.hangs !== true)
      return {
        kind: "server gone",
        run: index,
        detail: `the program has outlived its server: ${describeEntry(unanswered)}`,
      };
    const restored = history.runs[index + 1]?.found;
    if (restored === undefined) break;
    replicatedAtMs = Math.max(replicatedAtMs, run.replicatedAtMs);
    const instants = [...past, ...listInstants(history, run, restored)];
    const verdict = checkRestore(history, { ...run, replicatedAtMs }, instants, restored);
    if (typeof verdict !== "number") return { ...verdict, run: index };
    past = instants.slice(0, verdict + 1);
  }
  return undefined;
}

function listInstants(
  { concerns }: History,
  { found, entries }: Run,
  restored: readonly Folder[],
): readonly Instant[] {
  let folder = mergeRanks(found, concerns);
  const instants: Instant[] = [{ folder }];
  for (const entry of entries) {
    if (entry.kind === "write") {
      // A signal or a snapshot may come in the middle of a write.
      const [stamp, bytes = 0] = restored[entry.rank]?.[entry.path]?.at(-1) ?? [];
      if (stamp === entry.stamp && bytes < entry.bytes)
        instants.push({ folder: apply(folder, { ...entry, bytes }, stamp), entry });
    }
    if (isFileOperation(entry)) folder = apply(folder, entry, entry.stamp);
    instants.push({ folder, entry });
  }
  return instants;
}

export function mergeRanks(folders: readonly Folder[], concerns: History["concerns"]): Folder {
  const own = folders.map((folder, rank) =>
    Object.entries(folder).filter(([path]) => rank === 0 || concerns(rank, path)),
  );
  return Object.fromEntries(own.toReversed().flat());
}

/** Returns the index of the restored instant, if that keeps all rules. */
function checkRestore(
  history: History,
  run: Run,
  instants: readonly Instant[],
  restored: readonly Folder[],
): number | Omit<Fault, "run"> {
  const differences = instants.map((_, index) => listDifferences(history, instants, index, restored));
  const matches = [...differences.keys()].filter((index) => differences[index]?.length === 0);
  const fault = (kind: Fault["kind"], index: number, what: string, other = index) => ({
    kind,
    detail: [what, ...describeAround(instants, index), ...(differences[other] ?? [])].join("\n"),
  });
  const newest = matches.at(-1);
  if (newest === undefined) {
    const counts = differences.map(({ length }) => length);
    return fault(
      "no instant",
      counts.lastIndexOf(Math.min(...counts)),
      "the folder equals no instant; the nearest is:",
    );
  }

  const firstFile = findFirstFile(history, instants);
  const isFresh = matches[0] === 0;
  if (newest < firstFile && !isFresh)
    return fault("preparation kept", newest, "no file was saved, but the folder is that of:", 0);

  const saves = listSaves(instants, history.isNamed === true);
  const declared = saves.filter(({ isDeclared }) => isDeclared);
  const due = declared.findLast(
    ({ wholeAtMs, nextAtMs }) =>
      wholeAtMs <= run.replicatedAtMs || (!run.hasLostNode && nextAtMs - wholeAtMs >= TIME_TO_STORE_MS),
  );
  if (due !== undefined && newest < due.whole)
    return fault(
      "save lost",
      newest,
      `the save of #${instants[due.whole]?.entry?.stamp} is due, but the folder is that of:`,
      due.whole,
    );

  const guarded = history.marks ? saves.filter(({ begin }) => begin > (declared[0]?.whole ?? Infinity)) : [];
  const outside = matches.findLast(
    (index) => !guarded.some(({ visible, whole }) => visible <= index && index < whole),
  );
  if (outside === undefined)
    return fault("half a save", newest, "the folder is that of an instant inside a save:");

  // The last operation may not have begun.
  const last = instants.at(-1)?.entry;
  const left =
    last === undefined ? instants.length - 1 : instants.findIndex(({ entry }) => entry === last) - 1;
  const isBegun = saves.at(-1)?.isDeclared === false;
  if (!run.hasLostNode && !isBegun && newest < left && firstFile <= left)
    return fault("work lost", newest, "no save was begun, but the folder has gone back to:", left);
  return outside;
}

/** The index of the first instant with a file of the program in its checkpoint directory; Infinity for none. */
function findFirstFile({ directory }: History, instants: readonly Instant[]): number {
  if (directory === undefined) return 0;
  const index = instants.findIndex(
    ({ entry }) => entry?.kind === "open" && entry.path.startsWith(`${directory}/`),
  );
  return index < 0 ? Infinity : index;
}

interface Save {
  /** Indexes of instants. */
  readonly begin: number;
  /** Its first entry that is no draft; Infinity for none. */
  readonly visible: number;
  /** Infinity if the save was cut. */
  readonly whole: number;
  readonly wholeAtMs: number;
  /** The begin of the next save; Infinity for none. */
  readonly nextAtMs: number;
  readonly isDeclared: boolean;
}

/** The saves of which anything was written. */
function listSaves(instants: readonly Instant[], isNamed: boolean): readonly Save[] {
  const begins = [...instants.keys()].filter(
    (index) =>
      (instants[index]?.entry?.kind === "save begins" && instants[index + 1]?.entry !== undefined) ||
      beginsCutBest(instants, index),
  );
  return begins.map((begin, number) => {
    const next = begins[number + 1] ?? Infinity;
    const findFirst = (fits: (entry: Entry) => boolean) =>
      instants.findIndex(({ entry }, index) => begin < index && index < next && entry && fits(entry));
    const find = (kind: Entry["kind"]) => findFirst((entry) => entry.kind === kind);
    const [whole, visible] = [find("save whole"), findFirst(makesFinalEntry)];
    const wholeAtMs = whole < 0 ? Infinity : dateSave(instants.slice(begin, whole).map(({ entry }) => entry));
    const isKilled = (instants[find("die")]?.entry?.atMs ?? Infinity) - wholeAtMs < TIME_TO_STORE_MS;
    const isTerminated = find("moment") >= 0 && find("moment") < whole && find("exit") < 0;
    return {
      begin,
      visible: visible < 0 ? Infinity : visible,
      whole: whole < 0 ? next : whole,
      wholeAtMs,
      nextAtMs: instants[next]?.entry?.atMs ?? Infinity,
      isDeclared: find("save declared") >= 0 && !(isNamed && (isKilled || isTerminated)),
    };
  });
}

function beginsCutBest(instants: readonly Instant[], index: number): boolean {
  const { entry } = instants[index] ?? {};
  if (entry?.kind !== "open" || !entry.path.endsWith("best.pt")) return false;
  return !instants
    .slice(index)
    .some((later) => later.entry?.kind === "close" && later.entry.path === entry.path);
}

function makesFinalEntry(entry: Entry): boolean {
  if (entry.kind === "rename") return !DRAFT.test(entry.to);
  return (entry.kind === "open" || entry.kind === "mkdir") && !DRAFT.test(entry.path);
}

function listDifferences(
  { concerns, runs }: History,
  instants: readonly Instant[],
  index: number,
  restored: readonly Folder[],
): readonly string[] {
  const expected = instants[index]?.folder ?? {};
  const isAppended = (path: string) =>
    runs.some(({ entries }) =>
      entries.some((entry) => entry.kind === "open" && entry.mode === "append" && entry.path === path),
    );
  return restored.flatMap((folder, rank) =>
    Object.keys({ ...expected, ...folder })
      .filter((path) => concerns(rank, path))
      .flatMap((path) => {
        const [is, was] = [describeContent(folder[path]), describeContent(expected[path])];
        if (is === was) return [];
        const isLater =
          isAppended(path) &&
          instants.slice(index).some((later) => describeContent(later.folder[path]) === is);
        return isLater ? [] : `  rank ${rank} found ${path}: ${is.slice(-120)}, not ${was.slice(-120)}`;
      }),
  );
}

function describeAround(instants: readonly Instant[], index: number): readonly string[] {
  const first = Math.max(0, index - ENTRIES_SHOWN / 2);
  return instants
    .slice(first, index + ENTRIES_SHOWN / 2 + 1)
    .map(
      ({ entry }, offset) =>
        `${first + offset === index ? "> " : "  "}${entry ? describeEntry(entry) : "the start of a run"}`,
    );
}

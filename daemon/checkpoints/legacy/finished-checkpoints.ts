/** A file or folder somewhere below the folder of a job's steps. */
export interface FoundEntry {
  /** From that folder on. */
  readonly path: string;
  readonly isFolder: boolean;
  /** The time of the last change of its content, its name, its rights or its links, in ms. */
  readonly changedAt: number;
  readonly writtenAt: number;
  readonly bytes: number;
}

/** A step that is finished on this node. */
export interface FinishedCheckpoint {
  readonly name: string;
  readonly writtenAt: number;
  /** Another text if the job has written to the step again. */
  readonly version: string;
}

export interface Finished {
  /** The newest last. */
  readonly steps: readonly FinishedCheckpoint[];
  /** Files lie beside the steps and belong to the newest, such as DeepSpeed's `latest`. */
  readonly hasNotes: boolean;
}

/** How programs name what they are still writing. */
const UNFINISHED = /^\.|\.tmp$/;

/**
 * The steps that had been saved when the job touched its mark. If there are folders, they are the steps, and files beside them
 * are notes. Clocks of file systems tick every few ms, so a small step may have the time of its mark. An empty entry of that
 * time is the beginning of the next step.
 */
export function finishedCheckpoints(found: readonly FoundEntry[], markedAt: number): Finished {
  const all = new Map<string, FoundEntry[]>();
  for (const entry of found) {
    const [name = ""] = entry.path.split("/", 1);
    if (name === "" || UNFINISHED.test(name)) continue;
    const entries = all.get(name);
    if (entries === undefined) all.set(name, [entry]);
    else entries.push(entry);
  }
  const isFolder = ([name, entries]: [string, FoundEntry[]]): boolean =>
    entries.some((entry) => entry.isFolder || entry.path !== name);
  const folders = [...all].filter(isFolder);
  const steps = (folders.length > 0 ? folders : [...all]).flatMap(([name, entries]) => {
    const changedAt = Math.max(...entries.map((entry) => entry.changedAt));
    const bytes = entries.reduce((sum, entry) => sum + entry.bytes, 0);
    if (changedAt > markedAt || (changedAt === markedAt && bytes === 0)) return [];
    const writtenAt = Math.max(...entries.map((entry) => entry.writtenAt));
    return [{ name, writtenAt, version: `${entries.length} ${bytes} ${writtenAt}` }];
  });
  // The copies change the links of files, but never the time when they were written.
  steps.sort((one, other) => one.writtenAt - other.writtenAt);
  const hasNotes = folders.length > 0 && folders.length < all.size;
  return { steps, hasNotes };
}

/** The bytes of one write. All have its stamp, so a file's content says which writes it holds. */
export type Piece = readonly [stamp: string, bytes: number];
/** All paths below the working directory. Null stands for a folder. */
export type Folder = Readonly<Record<string, readonly Piece[] | null>>;

const PAGE_BYTES = 4_096;
/** The clock of a file system lags by up to one tick of the kernel. */
const CLOCK_TICK_MS = 10;

/** `remove` takes a folder with all its files. `page` overwrites one page of a file that was written page by page. */
export type FileOperation = { readonly rank: number; readonly path: string } & (
  | { readonly kind: "open"; readonly mode: "truncate" | "append" | "update" }
  | { readonly kind: "write"; readonly bytes: number; readonly isText: boolean }
  | { readonly kind: "page"; readonly index: number }
  | { readonly kind: "rename"; readonly to: string }
  | { readonly kind: "close" | "mkdir" | "remove" }
);

/** What play.py can do. */
export type Operation =
  | FileOperation
  | { readonly kind: "touch mark"; readonly rank: number }
  /** Only for the journal. A save is declared once the program has done all that its job promises of a save. */
  | { readonly kind: "save begins" | "save whole" | "save declared" | "moment" }
  /** Sends a request to its server. The journal gets `no answer` if that has gone. */
  | { readonly kind: "ask" | "no answer" }
  | { readonly kind: "exit"; readonly code: number }
  | { readonly kind: "die"; readonly rank: number }
  | {
      readonly kind: "wait";
      /** Without it, the program waits until the test lets it go on. */
      readonly ms?: number;
      /** Repeated twice a second. */
      readonly meanwhile?: readonly Operation[];
      /** Takes the place of all further operations, once the program has caught SIGTERM. */
      readonly onSigterm?: readonly Operation[];
    };

/** It is written before its operation begins, and so says that all earlier ones are done. */
export type Entry = Operation & { readonly stamp: string; readonly atMs: number };

export function isFileOperation<T extends Operation>(operation: T): operation is T & FileOperation {
  return "path" in operation;
}

export function apply(folder: Folder, operation: FileOperation, stamp: string): Folder {
  const { path } = operation;
  const pieces = folder[path] ?? [];
  const isInside = (name: string) => name === path || name.startsWith(`${path}/`);
  switch (operation.kind) {
    case "open":
      return { ...folder, [path]: operation.mode === "truncate" ? [] : pieces };
    case "write":
      return { ...folder, [path]: [...pieces, [stamp, operation.bytes]] };
    case "page":
      return { ...folder, [path]: pieces.toSpliced(operation.index, 1, [stamp, PAGE_BYTES]) };
    case "close":
      return folder;
    case "mkdir":
      return { ...folder, [path]: null };
    case "remove":
      return Object.fromEntries(Object.entries(folder).filter(([name]) => !isInside(name)));
    case "rename": {
      const { false: others = [], true: moved = [] } = Object.groupBy(
        Object.entries(folder),
        ([name]) => `${isInside(name)}` as const,
      );
      const renamed = moved.map(
        ([name, content]) => [operation.to + name.slice(path.length), content] as const,
      );
      return Object.fromEntries([...others, ...renamed]);
    }
  }
}

/** The time of the save that is whole after these entries, no later than the time stamp of its last file. Unix ms. */
export function dateSave(entries: readonly (Entry | undefined)[]): number {
  return (entries.findLast((entry) => entry?.kind === "write")?.atMs ?? Infinity) - CLOCK_TICK_MS;
}

export function describeContent(content: Folder[string] | undefined): string {
  if (content === undefined) return "absent";
  if (content === null) return "a folder";
  return content.map(([stamp, bytes]) => `${bytes} B of #${stamp}`).join(" + ") || "empty";
}

export function describeEntry(entry: Entry): string {
  const words = [
    entry.kind,
    "mode" in entry && entry.mode,
    "path" in entry && entry.path,
    "to" in entry && entry.to,
    "code" in entry && entry.code,
    "rank" in entry && entry.rank > 0 && `on rank ${entry.rank}`,
  ];
  return `#${entry.stamp} ${words.filter((word) => word !== false).join(" ")}`;
}

import { Random } from "../../sim/random.ts";
import { apply, isFileOperation, type Folder, type Operation } from "./journal.ts";
import type { Interruption, Traits, Work } from "./traits.ts";

/** The files of the upload. */
export const PROJECT = { "config.json": "{}\n", "best.pt": "an old model\n", "stale.txt": "delete me\n" };

/** If a program saves sooner after its first step, no time stamp tells the files of its steps from those of the save. */
const TRAINING_MS_MIN = 3_500;
const QUEUE_ITEMS = 12;
const DATA_FILES = 4;
const DATABASE_PAGES = 4;
const SMALL_BYTES = 64;
const SAVE_NAME = /^out\/(?:tmp-)?(?:checkpoint|model|optimizer|state)-(\d+)/;
const FOR_EVER = Number.MAX_SAFE_INTEGER;

/** The pattern of the file that the program writes last in each save. */
export function findMarkPattern(traits: Traits): string {
  return pathInSave(traits, "*", traits.lastFile).slice("out/".length);
}

/** The operations of one run, which counts from 0, if it finds this folder. The run after the last interruption only exits. */
export function writeScript(traits: Traits, run: number, found: Folder): readonly Operation[] {
  const interruption = traits.interruptions[run];
  if (interruption === undefined) return [{ kind: "exit", code: 0 }];
  const random = new Random(`stops/${traits.seed}/${run}`);
  const { operations, momentAt } = new Script(traits, found, random).writeUpTo(interruption);
  const { cause, idleMs, lastSave } = interruption;
  const rest = operations.slice(momentAt);
  const isPreparing = interruption.moment === "preparation";
  const logs = isPreparing
    ? []
    : new Script(traits, replay(found, operations.slice(0, momentAt)), random).background;
  const crash: Operation =
    cause === "error" ? { kind: "exit", code: 1 } : { kind: "die", rank: random.below(countRanks(traits)) };
  const script: Operation[] = [
    ...operations.slice(0, momentAt),
    ...(idleMs ? [{ kind: "wait", ms: idleMs, meanwhile: logs } as const] : []),
    { kind: "moment" },
    ...(cause === "stop" ? [] : [crash]),
    ...(cause === "stop" && idleMs === null ? rest : []),
    { kind: "wait", ms: FOR_EVER, meanwhile: logs },
  ];
  if (traits.onSigterm === "dies") return script;

  // A handler only sets a flag, which the program reads between saves.
  return script.map((operation, index) => {
    if (operation.kind !== "wait") return operation;
    const done = script.slice(0, index);
    const isInSave = done.findLast(({ kind }) => kind.startsWith("save "))?.kind === "save begins";
    if (isInSave && (operation.ms !== FOR_EVER || lastSave === "hangs")) return operation;
    if (isInSave && lastSave === "fails") return { ...operation, onSigterm: [{ kind: "exit", code: 1 }] };
    const remainder = isInSave
      ? rest.slice(0, rest.findIndex(({ kind }) => kind === "save declared") + 1)
      : [];
    const last = new Script(traits, replay(found, [...done, ...remainder]), random);
    const isTrained = interruption.moment === "later phase" && index >= momentAt;
    const ending =
      isInSave || isTrained || isPreparing
        ? [{ kind: "exit", code: 0 } as const]
        : last.writeLastSave(lastSave);
    return { ...operation, onSigterm: [...remainder, ...ending] };
  });
}

export function countRanks({ nodes }: Traits): number {
  return nodes === "one" ? 1 : 2;
}

/** With separate folders, rank 1 writes only the files that are named after it. */
export function findWriter(path: string): number {
  return path.includes("rank1") ? 1 : 0;
}

function replay(folder: Folder, operations: readonly Operation[]): Folder {
  return operations
    .filter(isFileOperation)
    .reduce((before, operation) => apply(before, operation, ""), folder);
}

function pathInSave({ layout }: Traits, step: number | "*", name: string): string {
  const ending = name === "state" ? "json" : "pt";
  if (layout === "in place") return `out/${name}.${ending}`;
  if (layout === "numbered folders") return `out/checkpoint-${step}/${name}.${ending}`;
  return `out/${name.replace(/^[a-z]+/, `$&-${step}`)}.${ending}`;
}

/** Collects operations, and knows the folder that they leave. */
class Script {
  readonly #traits: Traits;
  readonly #random: Random;
  readonly #operations: Operation[] = [];
  #folder: Folder;

  constructor(traits: Traits, folder: Folder, random: Random) {
    this.#traits = traits;
    this.#folder = folder;
    this.#random = random;
  }

  /** The constant writes to files that stay open. */
  get background(): readonly Operation[] {
    const line = { kind: "write", rank: 0, bytes: SMALL_BYTES } as const;
    const byWork: Partial<Record<Work, Operation>> = {
      log: { ...line, path: "out/train.log", isText: true },
      "open metrics": { ...line, path: "out/metrics.h5", isText: false, bytes: 16_384 },
      database: { kind: "page", rank: 0, path: "out/mlflow.db", index: this.#random.below(DATABASE_PAGES) },
    };
    const asks = this.#traits.server === "none" ? [] : [{ kind: "ask" } as const];
    return [...this.#traits.work.flatMap((work) => byWork[work] ?? []), ...asks];
  }

  /** The operations go on past the moment, to the end of its save or phase. */
  writeUpTo({ saves, moment }: Interruption): { operations: readonly Operation[]; momentAt: number } {
    if (moment === "preparation") {
      this.#add({ kind: "wait" });
      this.#unpack();
      return { operations: this.#operations, momentAt: 2 + this.#random.below(this.#operations.length - 1) };
    }
    if (this.#traits.prepares && !("data" in this.#folder)) this.#unpack();
    this.#prepare();
    let from = 0;
    let to = 0;
    const choose = (write: () => void) => {
      from = this.#operations.length;
      write();
      to = this.#operations.length;
    };
    for (let save = 1; save <= saves; save++) {
      this.#train();
      this.#pauseAndSave();
      if (moment === "just after a save" && save === saves) choose(() => this.#followSave());
      else this.#followSave();
    }
    if (moment === "inside a save") {
      this.#train();
      this.#pauseAndSave();
      from = this.#operations.findLastIndex(({ kind }) => kind === "save begins") + 1;
      // After its last write, a save lacks nothing, although its file is still open.
      const whole = this.#operations.findLastIndex(({ kind }) => kind === "save whole");
      to = this.#operations.slice(0, whole).findLastIndex(({ kind }) => kind !== "close");
    } else if (moment !== "just after a save") {
      this.#work();
      this.#add({ kind: "wait", meanwhile: this.background });
      choose(() => (moment === "later phase" ? this.#generate() : this.#work()));
    }
    return { operations: this.#operations, momentAt: from + this.#random.below(to - from + 1) };
  }

  writeLastSave(ending: Interruption["lastSave"]): readonly Operation[] {
    const { onSigterm, marks } = this.#traits;
    this.#save(onSigterm === "marked");
    const operations = this.#operations;
    if (ending !== "completes") {
      const cut = 2 + this.#random.below(operations.findIndex(({ kind }) => kind === "save whole") - 3);
      const end: Operation = ending === "fails" ? { kind: "exit", code: 1 } : { kind: "wait", ms: FOR_EVER };
      return [...operations.slice(0, cut), end];
    }
    const isMarked = onSigterm === "marked" || marks === "named" || marks === "never";
    const undeclared = operations.filter(({ kind }) => kind !== "save declared");
    const promised = onSigterm === "promised" ? [{ kind: "save declared" } as const] : [];
    return [...(isMarked ? operations : [...undeclared, ...promised]), { kind: "exit", code: 0 }];
  }

  #unpack(): void {
    for (let count = 0; count < DATA_FILES; count++) this.#putNext("data", ".jpg");
    if ("stale.txt" in this.#folder) this.#remove("stale.txt");
  }

  #prepare(): void {
    this.#makeFolder("out");
    const open = (path: string, mode: "append" | "update") =>
      this.#add({ kind: "open", rank: 0, path, mode });
    if (this.#does("log")) open("out/train.log", "append");
    if (this.#does("open metrics")) open("out/metrics.h5", "append");
    if (this.#does("database")) {
      const path = "out/mlflow.db";
      open(path, "update");
      for (let index = 0; index < DATABASE_PAGES; index++) this.#add({ kind: "page", rank: 0, path, index });
    }
    if (this.#does("queue") && !("out/todo" in this.#folder)) {
      this.#makeFolder("out/todo");
      for (let item = 10; item < 10 + QUEUE_ITEMS; item++) this.#put(`out/todo/${item}.txt`);
    }
  }

  /** Real steps take long enough for the mesh to store the last save. The test ends this wait once it has. */
  #train(): void {
    this.#work();
    this.#pause(TRAINING_MS_MIN);
    this.#add({ kind: "wait", meanwhile: this.background });
    this.#work();
  }

  #work(): void {
    this.#add(...this.background);
    if (this.#does("answers")) this.#putNext("out/answers", ".json");
    const [item] = this.#list("out/todo");
    if (item !== undefined) {
      this.#makeFolder("out/done");
      this.#put(item.replace("todo", "done"));
      this.#remove(item);
    }
    if (this.#does("history")) this.#put("out/history.json", SMALL_BYTES * (1 + this.#random.below(4)));
    if (this.#does("rows")) this.#append("out/rows.jsonl");
    if (this.#does("beside")) {
      this.#append("metrics.csv");
      this.#putNext("results", ".json");
      if (countRanks(this.#traits) > 1) this.#put("report-rank1.json");
      if (this.#random.chance(0.3)) this.#put("config.json");
      if (this.#random.chance(0.3) && "stale.txt" in this.#folder) this.#remove("stale.txt");
    }
    this.#pause(300);
  }

  #pauseAndSave(): void {
    this.#pause(this.#traits.pauseBeforeSaveMs);
    this.#save(true);
    if (!this.#traits.savesTwice) return;
    this.#pause(200);
    this.#save(true);
  }

  #save(touchesMark: boolean): void {
    const traits = this.#traits;
    const { layout, renames, weightBytes, lastFile, marks, deletes } = traits;
    const step =
      10 +
      Math.max(0, ...this.#listSteps().filter((one) => pathInSave(traits, one, lastFile) in this.#folder));
    const target = `out/checkpoint-${step}`;
    const draft = renames === "the folder" ? `out/tmp-checkpoint-${step}` : target;
    const write = (name: string, bytes: number) => {
      const path = pathInSave(traits, step, name).replace(target, draft);
      this.#put(renames === "each file" ? `${path}.tmp` : path, bytes);
      if (renames === "each file")
        this.#add({ kind: "rename", rank: findWriter(path), path: `${path}.tmp`, to: path });
    };
    this.#add({ kind: "save begins" });
    if (layout === "numbered folders") this.#makeFolder(draft);
    write("model", weightBytes);
    if (traits.server !== "none") this.#add({ kind: "ask" });
    if (countRanks(traits) > 1) write("model-rank1", weightBytes);
    this.#pause(traits.pauseInSaveMs);
    write("optimizer", weightBytes);
    if (lastFile === "state") write("state", SMALL_BYTES);
    if (draft !== target) this.#add({ kind: "rename", rank: 0, path: draft, to: target });
    this.#add({ kind: "save whole" });
    if (deletes === "before the mark") this.#deleteOldSaves();
    if (touchesMark && marks.startsWith("file")) this.#add({ kind: "touch mark", rank: 0 });
    if (touchesMark && marks === "file on each node" && countRanks(traits) > 1)
      this.#add({ kind: "touch mark", rank: 1 });
    this.#add({ kind: "save declared" });
    if (deletes === "after the mark") this.#deleteOldSaves();
  }

  #deleteOldSaves(): void {
    const old = this.#listSteps().slice(0, -this.#traits.keeps);
    const paths = Object.keys(this.#folder).filter((path) => old.includes(Number(SAVE_NAME.exec(path)?.[1])));
    for (const path of paths.toSorted().toReversed()) this.#remove(path);
  }

  /** The validation of the model. */
  #followSave(): void {
    const { weightBytes } = this.#traits;
    if (this.#does("samples")) this.#putNext("out/samples", ".png", 32_768);
    if (this.#does("best") || this.#does("beside")) this.#pause(this.#random.pick([0, 1_000, 4_000]));
    if (this.#does("best") && this.#random.chance(0.75)) this.#put("out/best.pt", weightBytes);
    if (this.#does("beside") && this.#random.chance(0.75)) this.#put("best.pt", weightBytes);
  }

  #generate(): void {
    const [ending, bytes] = this.#random.pick([
      [".json", SMALL_BYTES],
      [".npy", 65_536],
    ] as const);
    for (let count = 0; count < 4; count++) {
      this.#add(...this.background);
      this.#putNext("out/generated", ending, bytes);
      this.#pause(500);
    }
  }

  /** Large files take two writes. */
  #put(path: string, bytes = SMALL_BYTES): void {
    const file = { rank: findWriter(path), path };
    const isText = bytes < 1_024;
    this.#add({ kind: "open", ...file, mode: "truncate" });
    for (const part of isText ? [bytes] : [bytes / 2, bytes / 2])
      this.#add({ kind: "write", ...file, bytes: part, isText });
    this.#add({ kind: "close", ...file });
  }

  #putNext(folder: string, ending: string, bytes?: number): void {
    this.#makeFolder(folder);
    this.#put(`${folder}/${this.#list(folder).length}${ending}`, bytes);
  }

  #append(path: string): void {
    const file = { rank: 0, path };
    this.#add({ kind: "open", ...file, mode: "append" });
    this.#add({ kind: "write", ...file, bytes: SMALL_BYTES, isText: true }, { kind: "close", ...file });
  }

  #makeFolder(path: string): void {
    const isOfBoth = path === "out" || SAVE_NAME.test(path);
    if (!isOfBoth && path in this.#folder) return;
    for (const rank of isOfBoth ? this.#ranksWithFolders : [0]) this.#add({ kind: "mkdir", rank, path });
  }

  #remove(path: string): void {
    const ranks = this.#folder[path] === null ? this.#ranksWithFolders : [findWriter(path)];
    for (const rank of ranks) this.#add({ kind: "remove", rank, path });
  }

  get #ranksWithFolders(): readonly number[] {
    return this.#traits.nodes === "two with separate folders" ? [0, 1] : [0];
  }

  #pause(ms: number): void {
    if (ms > 0) this.#add({ kind: "wait", ms, meanwhile: this.background });
  }

  #list(folder: string): readonly string[] {
    return Object.keys(this.#folder)
      .filter((path) => path.startsWith(`${folder}/`))
      .toSorted();
  }

  #listSteps(): readonly number[] {
    const steps = Object.keys(this.#folder).flatMap((path) => SAVE_NAME.exec(path)?.[1] ?? []);
    return [...new Set(steps.map(Number))].toSorted((a, b) => a - b);
  }

  #does(work: Work): boolean {
    return this.#traits.work.includes(work);
  }

  #add(...operations: readonly Operation[]): void {
    this.#operations.push(...operations);
    this.#folder = replay(this.#folder, operations);
  }
}

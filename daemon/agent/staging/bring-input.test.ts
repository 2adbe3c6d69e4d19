import { execFileSync } from "node:child_process";
import { createReadStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { jobId, nodeId } from "../../../model/ids.ts";
import { indexSet } from "../../../model/index-set.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { CallError } from "../../mesh/call-error.ts";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import type { JobStorage, WantedInput } from "../part/job-storage.ts";
import { TREE_CHANGES_NAME } from "../../artifacts/results/find-files.ts";
import { LIST_UPLOADS } from "../../../model/job/upload-list.ts";
import type { AssignedEntry } from "../ledger.ts";
import { cleanUp } from "../part/hooks/clean-up.ts";
import { trackRestored, trackTree } from "../part/hooks/tree-changes.ts";
import type { PartPlan } from "../part/part-plan.ts";
import { fullStorage } from "../testing/job-storage.fixture.ts";
import { bringInput } from "./bring-input.ts";

let root: string;
let mesh: PeerServers;
const sh = (script: string): string => execFileSync("sh", ["-ec", script], { cwd: root, encoding: "utf8" });
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "inputs-"));
  sh("mkdir code n1 n2");
  mesh = new PeerServers();
});
afterEach(() => {
  mesh.stop();
  rmSync(root, { recursive: true });
});

const faults = new Map<string, Error | null>();

/** The node has the folder of its name. */
function serve(name: string, fault: Error | null = null): Promise<void> {
  faults.set(name, fault);
  return mesh.start(name, {});
}

const copy: Transfers["copy"] = async (from, _, { folder }, { onBytes }) => {
  const fault = faults.get(from);
  if (fault) throw fault;
  sh(`mkdir -p ${folder}; cp -aT ${from} ${folder}/code`);
  onBytes?.(1);
};

const withSpace = vi.fn<JobStorage["withSpace"]>((_, write) => write());

const askMaskedValues = vi.fn<() => Promise<MaskedValues | null>>(async () => null);

const warn = vi.fn<WantedInput["warn"]>(async () => undefined);

function bring(...nodes: readonly string[]) {
  return bringTasks(nodes);
}

/** Each task is the list of its nodes. */
function bringTasks(...tasks: readonly (readonly string[])[]) {
  return bringAll(toInput(1, tasks));
}

function toInput(
  job: number,
  tasks: readonly (readonly string[])[],
  facts: Partial<JobInput> = {},
): JobInput {
  const parts = tasks.flatMap((nodes, index) =>
    nodes.map(nodeId).map((node) => ({
      job: jobId(job + index + Number(tasks.length > 1)),
      attempt: 1,
      node,
      holders: [node],
    })),
  );
  return { job: jobId(job), parts, ...facts };
}

const writers = new Map<string, number>();

function bringAll(...inputs: readonly JobInput[]) {
  writers.clear();
  warn.mockClear();
  const wanted = {
    part: "9.1",
    inputs,
    reader: 9,
    folder: join(root, "code"),
    user: undefined,
    onBytes: () => undefined,
    isSentApart: () => false,
    warn,
    writers,
  };
  return bringInput(
    {
      directory: mesh.directory,
      transfers: { copy, measure: async () => 7 },
      withSpace,
      drafts: root,
      askMaskedValues,
    },
    wanted,
    new AbortController().signal,
  );
}

it("takes the newest version of each file and link after a restore, also over newer code", async () => {
  sh(`for name in a b; do for folder in n1 n2 code; do echo $folder >$folder/$name; done; done
    ln -s a n1/last; ln -s b n2/last; ln -s a n1/best; ln -s b n2/best; chmod 664 n1/a; chmod 750 n2/b
    touch -hd 2020-01-01 n1/b n2/a n1/last n2/best; touch -hd 2021-01-01 n1/a n2/b n2/last n1/best`);
  await Promise.all([serve("n1"), serve("n2")]);
  const { job, parts } = toInput(1, [["n1", "n2"]]);
  const restored = parts.map((part) => ({ ...part, writtenFrom: Date.UTC(2020, 6) }));
  expect(await bringAll({ job, parts: restored })).toEqual({ kind: "prepared" });
  expect(sh("cd code; echo $(cat a b; readlink last best; stat -c %a a b; ls ..)")).toBe(
    "n1 n2 b a 664 750 code n1 n2\n",
  );
});

it("fails if the nodes of a gang wrote different files to one path, but takes all logs", async () => {
  sh("for node in n1 n2; do echo $node >$node/train.log; echo same >$node/config; done; touch -d @5 n2/*");
  await Promise.all([serve("n1"), serve("n2")]);
  expect(await bring("n1", "n2")).toEqual({ kind: "prepared" });
  expect(sh("cd code; echo $(ls; cat train.log train.n2.log)")).toBe("config train.log train.n2.log n1 n2\n");
  sh("for node in n1 n2; do echo $node >$node/scores.csv; done");
  const reason = expect.stringContaining("different versions of scores.csv");
  expect(await bring("n1", "n2")).toEqual({ kind: "refused", reason, isFinal: true });
});

it("takes no file of a sidecar's setup in place of the main component's", async () => {
  sh("echo policy >n1/model.bin; echo reward >n2/model.bin; touch -d @1 n1/model.bin");
  await Promise.all([serve("n1"), serve("n2")]);
  const { job, parts } = toInput(1, [["n1", "n2"]]);
  const sidecar = { job: jobId(2), sidecar: { main: job, name: "reward" } };
  const writtenFrom = Date.now() + 60_000;
  await bringAll({
    job,
    parts: parts.map((part, nth) => ({ ...part, writtenFrom, ...(nth > 0 && sidecar) })),
  });
  expect(sh("cat code/model.bin")).toBe("policy\n");
});

it("takes the components of a job as the nodes of a gang, so that none replaces another's file", async () => {
  sh("for node in n1 n2; do echo $node >$node/run.log; done; touch -d @1 n2/run.log");
  await Promise.all([serve("n1"), serve("n2")]);
  const { job, parts } = toInput(1, [["n1", "n2"]]);
  const sidecar = { job: jobId(2), sidecar: { main: job, name: "evaluate" } };
  const input = { job, parts: parts.map((part, nth) => (nth === 0 ? part : { ...part, ...sidecar })) };
  expect(await bringAll(input)).toEqual({ kind: "prepared" });
  expect(sh("cd code; echo $(cat run.log run.n2+evaluate.log)")).toBe("n1 n2\n");
});

it("numbers the files that several tasks of a map wrote, as a download does", async () => {
  sh("for node in n1 n2 code; do echo $node >$node/scores.csv; done; touch n1/only");
  await Promise.all([serve("n1"), serve("n2")]);
  expect(await bringAll(toInput(1, [["n1"], ["n2"]], { batch: 500 }))).toEqual({ kind: "prepared" });
  expect(sh("cd code; echo $(ls; cat *.csv)")).toBe("only scores.000000.csv scores.000500.csv n1 n2\n");
});

it("gives saves their order by ctime, and by the times of their folders", async () => {
  sh("for step in 1 3 2 10; do mkdir n1/$step; touch -d @$step n1/$step/model.pt; done");
  await serve("n1");
  await bring("n1");
  expect(sh("cd code; echo $(ls -tr; ls -ctr */*; stat -c %Y 3/*)")).toBe(
    "1 2 3 10 1/model.pt 2/model.pt 3/model.pt 10/model.pt 3\n",
  );
});

/** Runs the script as a job on a copy of `project`, and leaves its results on a node of this name. */
function runJob(name: string, script: string, ...inputs: readonly JobInput[]): Promise<void> {
  return resumeJob(name, "true", script, inputs);
}

/** @param restore a script that stands for the restore of a checkpoint */
async function resumeJob(
  name: string,
  restore: string,
  script: string,
  inputs: readonly JobInput[] = [],
): Promise<void> {
  sh(`rm -rf code code.*; cp -a project code; (cd code && ${LIST_UPLOADS}) >code.unpacked`);
  expect(await bringAll(...inputs)).toEqual({ kind: "prepared" });
  sh("touch code.unpacked");
  const plan = { handle: { dir: root }, setup: {}, jobLaunch: { kind: "refused" } } as PartPlan;
  const entry = {
    spec: { code: { tree: true } },
    attempt: { from: {}, parts: [{}] },
  } as unknown as AssignedEntry;
  const readUpload = (_: unknown, path: string) => createReadStream(join(root, "project", path));
  const hook = trackTree({ storage: { ...fullStorage, readUpload }, log: (text) => expect.fail(text) }, plan);
  await hook.begin(entry, new AbortController().signal);
  sh(`until touch clock; [ clock -nt code.unpacked ]; do :; done; cd code; ${restore}`);
  await trackRestored(plan).begin(entry, new AbortController().signal);
  sh(`cd code; ${script}`);
  await hook.save?.(entry);
  sh(`rm -rf ${name} ${name}.whole; cp -a code ${name}.whole`);
  await cleanUp(root, "tmp", undefined, () => undefined);
  sh(`mv code ${name}`);
  await serve(name);
}

const showTree = (folder: string): string =>
  sh(
    String.raw`cd ${folder}; find . ! -name '.gpumesh-tree' -printf '%y %p %l\n' -type f -exec cat {} \; | sort`,
  );
const inherit = (job: number, facts = {}) => toInput(job, [[`j${job}`]], { isInherited: true, ...facts });

it("a chain ends with the tree that its jobs leave in one folder", async () => {
  const scripts = [
    "echo 1 >a; mv d e; ln -s e/x last; rm b; mkdir -p b empty/inner out gone; echo 1 >b/f; touch out/old gone/f",
    "echo 2 >>a; rm out/old last; rm -r b gone empty/inner; ln -s a b; mkdir last; echo 2 >last/f; ln a hard",
    "true",
    "echo 4 | tee -a hard >>twin; mv e d; echo 4 >d/x; rm b; echo 4 >'é b'",
  ];
  sh("mkdir -p project/d; cd project; for name in a b d/x d/y; do echo $name >$name; done");
  sh("cd project; echo c >c; ln c twin; cp -a . ../disk");
  const chain: JobInput[] = [];
  for (const [nth, script] of [...scripts, "true"].entries()) {
    await runJob(`j${nth + 1}`, script, ...chain);
    chain.push(inherit(nth + 1));
    sh(`cd disk; ${script}`);
    expect(showTree(`j${nth + 1}.whole`)).toBe(showTree("disk"));
  }
});

it("a file that a job has restored and deleted does not come back from an earlier job", async () => {
  sh("mkdir project");
  const save = "mkdir -p out/empty; touch out/1.ckpt BUSY";
  await runJob("j1", save);
  await resumeJob("j2", save, "touch out/2.ckpt; rm out/1.ckpt BUSY");
  await runJob("j3", "true", inherit(1), inherit(2));
  expect(showTree("j3.whole")).toBe(showTree("j2.whole"));
});

it("keeps the files that the user has edited, made or removed since the earlier submit", async () => {
  sh(
    "mkdir project; cd project; for name in edited removed lost same; do echo old >$name; done; ln -s a link",
  );
  await runJob(
    "j1",
    "for name in edited removed made same; do echo job >$name; done; rm lost; ln -sfn b link",
  );
  sh("cd project; for name in edited made lost; do echo user >$name; done; rm removed");
  await runJob("j2", "true", inherit(1, { hasOlderUpload: true }));
  expect(sh("cd j2.whole; echo $(grep -r .  | sort; readlink link)")).toBe(
    "edited:user lost:user made:user same:job b\n",
  );
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/^job 1 changed \w+, and so did you/)]]);
});

it("takes the files of a job that started empty, except where the user's are newer than its submit", async () => {
  sh("mkdir project j1; for name in old edited; do echo user >project/$name; echo job >j1/$name; done");
  sh("touch -d @5 project/old");
  await serve("j1");
  await runJob("j2", "true", inherit(1, { hasOlderUpload: true, submittedAt: 6_000 }));
  expect(sh("cd j2.whole; cat old edited")).toBe("job\nuser\n");
});

it("warns if a job has replaced the change of a job that was not in its chain", async () => {
  sh("mkdir j1 j2; for job in j1 j2; do echo same >$job/config; echo $job >$job/scores; done");
  await Promise.all([serve("j1"), serve("j2")]);
  await bringAll(inherit(1), inherit(2));
  expect(warn).not.toHaveBeenCalled();
  await bringAll(inherit(1), inherit(2, { missed: [{ first: 0, last: 0, step: 1 }] }));
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/^jobs 1 and 2 wrote different versions of scores/)],
  ]);
  expect(sh("cat code/scores")).toBe("j2\n");
});

it("starts with a warning if no node has an optional part", async () => {
  sh("mkdir j1; touch j1/data");
  await serve("j1");
  const lost = inherit(2);
  const parts = lost.parts.map((part) => ({ ...part, holders: [], isOptional: true as const }));
  vi.spyOn(mesh.directory, "members").mockReturnValue([]);
  expect(await bringAll(inherit(1), { ...lost, parts })).toEqual({ kind: "prepared" });
  expect(warn.mock.calls).toEqual([[expect.stringContaining("without the files that job 2 wrote on j2")]]);
  expect(sh("ls code")).toBe("data\n");
});

it("follows no link of one job with the files of another", async () => {
  sh(`mkdir n1/out elsewhere; touch n1/out/model; ln -s ${root}/elsewhere n2/out`);
  await Promise.all([serve("n1"), serve("n2")]);
  expect(await bringAll(toInput(1, [["n1"]]), toInput(2, [["n2"]]))).toHaveProperty("isFinal", true);
  expect(sh("ls elsewhere")).toBe("");
});

it("warns if tasks wrote different files to one path, and takes the newest", async () => {
  sh(`mkdir n3; for node in n1 n2; do mkdir $node/out; echo $node >"$node/out/all scores.csv"; done
    touch -d 2020-01-01 n2/out/* n3/other`);
  await Promise.all([serve("n1"), serve("n2"), serve("n3")]);
  expect(await bringTasks(["n1"], ["n2"], ["n3"])).toEqual({ kind: "prepared" });
  expect(sh("cat code/out/* code/other")).toBe("n1\n");
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/out\/all scores\.csv.*job files get 2/)]]);
});

it("does not warn of equal files, bytecode, or lists of changes", async () => {
  sh(String.raw`for node in n1 n2 n3; do
      mkdir -p $node/__pycache__; echo $node >$node/__pycache__/a.pyc
      echo same >$node/config; printf '+%s\0' $node >$node/.gpumesh-tree
    done`);
  await Promise.all([serve("n1"), serve("n2"), serve("n3")]);
  expect(await bringTasks(["n1"], ["n2", "n3"])).toEqual({ kind: "prepared" });
  expect(warn).not.toHaveBeenCalled();
});

it.each([
  ["tasks", [["n1"], ["n2"]]],
  ["nodes", [["n1", "n2"]]],
])("applies the removals and empty folders of all %s, and keeps a file that one wrote", async (_, tasks) => {
  sh(String.raw`touch code/a code/b code/rewritten code/untouched; echo new >n1/rewritten
    printf '%s\0' f./a +./empty1 >n1/.gpumesh-tree
    printf '%s\0' f./b f./rewritten +./empty2 >n2/.gpumesh-tree`);
  await Promise.all([serve("n1"), serve("n2")]);
  expect(await bringTasks(...tasks)).toEqual({ kind: "prepared" });
  expect(sh("echo $(ls -A code; cat code/rewritten)")).toBe("empty1 empty2 rewritten untouched new\n");
});

/** The input of a job whose tasks have one node each, and have run these scripts in empty folders. */
async function leave(
  job: number,
  scripts: readonly string[],
  facts: Partial<JobInput> = {},
): Promise<JobInput> {
  const nodes = scripts.map((_, nth) => `j${job}t${nth}`);
  for (const [nth, node] of nodes.entries()) {
    sh(`mkdir ${node}; cd ${node}; ${scripts[nth]}`);
    await serve(node);
  }
  const tasks = nodes.map((node) => [node]);
  const input = toInput(job, tasks, { isInherited: true, numbersTables: true, ...facts });
  return nodes.length === 1
    ? input
    : { ...input, parts: input.parts.map((part, index) => ({ ...part, index })) };
}

const showFiles = (): string => sh("cd code; echo $(grep -r . | LC_ALL=C sort)").trim();
const write = (text: string, path = "r.csv"): string => `echo ${text} >${path}`;
const remove = (path: string): string => String.raw`printf 'f./${path}\0' >${TREE_CHANGES_NAME}`;
const missing = (...positions: number[]) => ({ missed: indexSet(positions) });

type Stage = readonly [scripts: readonly string[], facts?: Partial<JobInput>];

async function bringStages(stages: readonly Stage[]): Promise<string> {
  const inputs = [];
  for (const [nth, [scripts, facts]] of stages.entries())
    inputs.push(await leave(10 * (nth + 1), scripts, facts));
  expect(await bringAll(...inputs)).toEqual({ kind: "prepared" });
  return showFiles();
}

it("tells which job or map has written each file", async () => {
  await bringStages([
    [[write("a", "a")]],
    [[write("b", "b"), write("c", "c")], { batch: 1 }],
    [[write("d", "d")]],
  ]);
  expect(Object.fromEntries(writers)).toEqual({ a: 10, b: 20, c: 20, d: 30 });
});

describe("tables", () => {
  const OLDER = "touch -d @5 *";

  it.each<[string, string, ...Stage[]]>([
    ["trials' models", "model.pt:b", [[`${write("a", "model.pt")}; ${OLDER}`, write("b", "model.pt")]]],
    ["prepared tensors", "train.pt:b", [[`${write("a", "train.pt")}; ${OLDER}`, write("b", "train.pt")]]],
    ["settings", "args.json:b", [[`${write("a", "args.json")}; ${OLDER}`, write("b", "args.json")]]],
    ["a table that all tasks make alike", "r.csv:a", [[write("a"), write("a")]]],
    ["a table that two branches make alike", "r.csv:a", [[write("a")]], [[write("a")], missing(0)]],
    ["a table of one task", "r.csv:a", [[write("a"), "true"]]],
    ["a table for each task", "a.csv:a b.csv:b", [[write("a", "a.csv"), write("b", "b.csv")]]],
    ["a table that each job extends", "r.csv:abc", [[write("a")]], [[write("ab")]], [[write("abc")]]],
    ["a table that one branch extends", "r.csv:ab", [[write("a")]], [[write("ab")]], [["true"], missing(1)]],
    [
      "a table that the other branch remakes",
      "r.csv:ab",
      [[write("a")]],
      [[write("a")]],
      [[write("ab")], missing(1)],
    ],
    ["a deleted table", "", [[write("a")]], [[remove("r.csv")]]],
    [
      "tables that the next task of each index deletes",
      "",
      [[write("a"), write("b")]],
      [[remove("r.csv"), remove("r.csv")], { gotByTask: indexSet([0]) }],
    ],
  ])("gives one version of %s", async (_, files, ...stages) => {
    expect(await bringStages(stages)).toBe(files);
  });

  const rows = (text: string): string => `printf '${text}' >r.csv`;

  it.each([
    ["another order", String.raw`a\nb\nb\n`, String.raw`b\na\nb\n`],
    ["no last newline", String.raw`a\nb`, String.raw`b\na`],
    ["one last newline", String.raw`a\r\nb\r\n`, String.raw`b\r\na`],
    ["rows across several reads", String.raw`%070000d\nb\n`, String.raw`b\n%070000d\n`],
  ])("gives the newest of the versions that have the same rows, with %s", async (_, newest, older) => {
    sh(`cd code; ${write("uploaded")}`);
    await bringStages([[[rows(newest), `${rows(older)}; ${OLDER}`]]]);
    expect(sh("ls code; cmp code/r.csv j10t0/r.csv")).toBe("r.csv\n");
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/r\.csv.*same rows.*job files get 12$/)]]);
  });

  it.each([
    ["repeat other rows", String.raw`a\na\nb\n`, String.raw`a\nb\nb\n`],
    ["differ only in pairs of rows", String.raw`a\na\n`, String.raw`b\nb\n`],
    ["have the same bytes in other rows", String.raw`ab\nc\n`, String.raw`a\nbc\n`],
    ["differ in a last row without a newline", String.raw`a\nb`, String.raw`a\nc`],
  ])("numbers versions that %s", async (_, one, other) => {
    await bringStages([[[rows(one), rows(other)]]]);
    expect(sh("echo $(ls code)")).toBe("r.000000.csv r.000001.csv\n");
  });

  it("passes on the order of a job that has sorted a table", async () => {
    await bringStages([[[rows(String.raw`b\na\n`)]], [[`${rows(String.raw`a\nb\n`)}; ${OLDER}`]]]);
    expect(sh("cat code/r.csv")).toBe("a\nb\n");
    expect(warn).not.toHaveBeenCalled();
  });

  it("takes no upload for a version, although a task has changed its mode", async () => {
    const touched = String.raw`${write("a")}; ${OLDER}; printf '=r.csv\t2 5\0' >${TREE_CHANGES_NAME}`;
    expect(await bringStages([[[touched, write("ab")]]])).toBe("r.csv:ab");
  });

  it.each<[string, string, ...Stage[]]>([
    ["tasks", "r.000000.csv:a r.000001.csv:b r.000002.csv:a", [[write("a"), write("b"), write("a")]]],
    ["jobs", "r.000010.csv:a r.000020.csv:b", [[write("a")]], [[write("b")], missing(0)]],
    [
      "branches, without the version that one of them has extended",
      "r.000020.csv:b r.000030.csv:ac",
      [[write("a")]],
      [[write("b")], missing(0)],
      [[write("ac")], missing(1)],
    ],
    [
      "an array and a job beside it",
      "r.000010.000000.csv:a r.000010.000001.csv:b r.000020.csv:c",
      [[write("a"), write("b")]],
      [[write("c")], missing(0)],
    ],
    [
      "tasks that have each extended the table of their counterpart",
      "r.000000.csv:ac r.000001.csv:bd",
      [[write("a"), write("b")]],
      [[write("ac"), write("bd")], { gotByTask: indexSet([0]) }],
    ],
    [
      "a task, and the job that has extended another task's",
      "r.000010.000001.csv:b r.000020.csv:ac",
      [[write("a"), write("b")]],
      [[write("ac")], { missedTasks: indexSet([12]) }],
    ],
    [
      "two arrays in a row",
      "r.000000.csv:a r.000001.csv:b r.000020.000000.csv:c r.000020.000001.csv:d",
      [[write("a"), write("b")]],
      [[write("c"), write("d")]],
    ],
  ])("numbers the versions of %s, and leaves none at the path", async (_, files, ...stages) => {
    sh(`cd code; ${write("uploaded")}`);
    expect(await bringStages(stages)).toBe(files);
    expect(warn.mock.calls).toEqual([[expect.stringContaining("r.*.csv"), "numberedTables"]]);
  });

  it("takes a rerun's version in place of that of its earlier run, whose other tables stay", async () => {
    const old = await leave(10, [`${write("old")}; ${write("kept", "s.csv")}`]);
    const rerun = await leave(20, [write("new")], missing(0));
    const parts = old.parts.map((part) => ({ ...part, rerunAs: rerun.job }));
    await bringAll({ ...old, parts }, rerun);
    expect(showFiles()).toBe("r.csv:new s.csv:kept");
  });

  it("numbers the versions of a gang's nodes", async () => {
    sh("for node in n1 n2; do echo $node >$node/r.jsonl; done");
    await Promise.all([serve("n1"), serve("n2")]);
    await bringAll(toInput(1, [["n1", "n2"]], { numbersTables: true }));
    expect(showFiles()).toBe("r.000000.jsonl:n1 r.000001.jsonl:n2");
  });

  it("passes on the folder of a job that has joined the versions, and deleted one", async () => {
    const join = `${write("ab")}; ${remove("r.000000.csv")}`;
    expect(await bringStages([[[write("a"), write("b")]], [[join]]])).toBe("r.000001.csv:b r.csv:ab");
    expect(warn).not.toHaveBeenCalled();
  });
});

describe("a file that the user has changed too", () => {
  /** The earlier job was submitted at second 100, and this one at 200. */
  const EDITED = { hasOlderUpload: true, uploadedAt: 100_000, editedUntil: 200_000 } as const;
  const at = (second: number, text: string, path = "model.pt"): string =>
    `${write(text, path)}; touch -d @${second} ${path}`;
  const HAD_MODEL = String.raw`printf '=model.pt\t4 50\0' >${TREE_CHANGES_NAME}`;

  function bringAfter(user: string, scripts: readonly string[], facts: Partial<JobInput> = EDITED) {
    sh(`cd code; ${user}; ${LIST_UPLOADS} >../code.unpacked`);
    return bringStages([[scripts, facts]]);
  }

  it.each([
    ["edited it after the job", at(160, "user"), [at(150, "job")], "model.pt:user"],
    ["edited it within the second of a tar file", at(150, "user"), [at(150.5, "job")], "model.pt:user"],
    ["moved an old file there", at(20, "user"), [at(150, "job")], "model.pt:user"],
    ["linked a file there", "ln -s other model.pt", [at(150, "job")], ""],
    ["deleted it after the job's write", "true", [`${at(150, "job")}; ${HAD_MODEL}`], ""],
    ["edited what the job has deleted", at(120, "user"), [remove("model.pt")], "model.pt:user"],
    [
      "edited what the job has only made executable",
      at(120, "user"),
      [`${at(50, "old")}; ${HAD_MODEL}`],
      "model.pt:user",
    ],
    ["fetched that of the best trial", at(120, "best"), [at(120, "best"), at(150, "last")], "model.pt:best"],
    [
      "joined the tasks' tables",
      at(160, "ab", "r.csv"),
      [at(120, "a", "r.csv"), at(150, "b", "r.csv")],
      "r.csv:ab",
    ],
  ])("is the user's who has %s", async (_, user, scripts, files) => {
    expect(await bringAfter(user, scripts)).toBe(files);
    expect(warn.mock.calls).toEqual([[expect.stringContaining("This job has your version")]]);
  });

  it.each([
    ["wrote back its upload", "echo lr1 >'é config'", "lr2"],
    ["wrote it back without the last newline", "printf lr1 >'é config'", "lr2"],
    ["only touched it", "touch 'é config'", "lr2"],
    ["wrote other bytes of that size", "echo lr3 >'é config'", "lr3"],
    ["put a digit in place of the last newline", "printf lr10 >'é config'", "lr10"],
  ])("after a job that later %s", async (_, script, kept) => {
    sh(`mkdir project; cd project; ${at(50, "lr1", "'é config'")}`);
    await runJob("j1", script);
    sh(`cd project; ${at(120, "lr2", "'é config'")}`);
    await runJob("j2", "true", inherit(1, EDITED));
    expect(sh("cat j2.whole/*config").trim()).toBe(kept);
    const warning = kept === "lr2" ? /back unchanged.*has your version$/ : /that job's version/;
    expect(warn.mock.calls).toEqual([[expect.stringMatching(warning)]]);
  });

  it("is the user's for a job that was submitted before the later write won", async () => {
    const { editedUntil: _, ...stored } = EDITED;
    expect(await bringAfter(at(120, "user"), [at(150, "job")], stored)).toBe("model.pt:user");
  });

  it.each([
    ["an edit", at(120, "user"), at(150, "job")],
    ["the submit, whatever the user's clock", at(900, "user"), at(250, "job")],
    ["the submit of a folder without it", "true", `${at(250, "job")}; ${HAD_MODEL}`],
  ])("is the job's that wrote it after %s", async (_, user, script) => {
    expect(await bringAfter(user, [script])).toBe("model.pt:job");
    expect(warn.mock.calls).toEqual([
      [expect.stringMatching(/^job 10 changed model.pt, and so did you.*touch/)],
    ]);
  });

  it.each([
    ["edited between them", at(130, "toy", "r.csv")],
    ["fetched one of them", at(150, "b", "r.csv")],
  ])("has the tables of all tasks if the user has %s", async (_, user) => {
    const scripts = [at(120, "a", "r.csv"), at(150, "b", "r.csv")];
    expect(await bringAfter(user, scripts)).toBe("r.000000.csv:a r.000001.csv:b");
  });
});

const HIDDEN = { credentials: ["made-up-token"], others: ["some-model"] };

it("masks the logs of another user's job, and alters no other file", async () => {
  sh(
    "echo made-up-token some-model . >n1/train.log; echo some-model >n1/args; chmod 440 n1/*; touch -d @5 n1/*",
  );
  await serve("n1");
  askMaskedValues.mockResolvedValueOnce(HIDDEN);
  expect(await bring("n1")).toEqual({ kind: "prepared" });
  expect(sh("cd code; cat args train.log; stat -c '%a %Y' train.log")).toBe(
    "some-model\n************* ********** .\n440 5\n",
  );
});

it("neither alters nor takes a .out file with a secret, which may be a log or a result", async () => {
  sh("echo some-model | tee n1/slurm-1.out >n2/test.pred.out");
  await Promise.all([serve("n1"), serve("n2")]);
  askMaskedValues.mockResolvedValueOnce(HIDDEN).mockResolvedValueOnce(HIDDEN);
  expect(await bring("n2")).toHaveProperty("reason", expect.stringMatching(/^test.pred.out of job 1 holds/));
  expect(await bring("n1")).toEqual({ kind: "prepared" });
  expect(sh("cat code/slurm-1.out")).toBe("**********\n");
});

it("leaves nothing of another user's job if a file holds a credential, also across two reads", async () => {
  sh("touch n1/model; head -c 1048570 /dev/zero >n2/args; echo made-up-token >>n2/args");
  await Promise.all([serve("n1"), serve("n2")]);
  askMaskedValues.mockResolvedValueOnce(HIDDEN);
  expect(await bring("n1", "n2")).toHaveProperty("reason", expect.stringMatching(/^args of job 1 holds a/));
  expect(sh("echo $(ls . code)")).toBe(".: code n1 n2 code:\n");
});

it("waits for the leader, which knows the secrets", async () => {
  askMaskedValues.mockRejectedValueOnce(new CallError(status.UNAVAILABLE, "no leader"));
  expect(await bring("n1")).toMatchObject({ outage: "code", reason: expect.stringContaining("no leader") });
});

it("writes through no link of the working directory", async () => {
  sh("mkdir n1/out elsewhere; touch n1/out/model; ln -s ../elsewhere code/out");
  await serve("n1");
  expect(await bring("n1")).toHaveProperty(
    "reason",
    expect.stringContaining("cannot overwrite non-directory"),
  );
  expect(sh("ls elsewhere")).toBe("");
});

it("waits after an interruption until another holder answers", async () => {
  sh("touch n1/half n2/whole");
  await serve("n1", new Interrupted("broken"));
  expect(await bring("n1")).toMatchObject({ kind: "refused", outage: "code" });
  await serve("n2");
  expect(await bring("n1")).toEqual({ kind: "prepared" });
  expect(sh("ls code")).toBe("whole\n");
});

it("refuses to start without inputs", async () => {
  expect(await bring("n1")).toHaveProperty("reason", expect.stringMatching(/are gone.*gpumesh job rerun 1/));
  await serve("n1");
  expect(await bring("n1")).toHaveProperty("reason", expect.stringContaining("job 1 left no files"));
  sh(String.raw`printf '=key\0' >n1/${TREE_CHANGES_NAME}`);
  expect(await bring("n1")).toHaveProperty("reason", expect.stringContaining("job 1 left no files"));
});

it("waits for the space of other jobs before it copies a file", async () => {
  sh("touch n1/model");
  await serve("n1");
  withSpace.mockResolvedValueOnce({ kind: "refused", reason: "no space", outage: "storage" });
  expect(await bring("n1")).toMatchObject({ outage: "storage" });
  expect(withSpace.mock.lastCall?.[0]).toMatchObject({ part: "9.1", bytes: 7 });
  expect(sh("find . -name model")).toBe("./n1/model\n");
});

it.each([
  [null, { kind: "prepared" }],
  [Object.assign(new Error(), { name: "DiskFull" }), { reason: "no space" }],
])("tries files that look too large, because they may be sparse: %s", async (fault, outcome) => {
  sh("touch n1/model");
  await serve("n1", fault);
  withSpace.mockResolvedValueOnce({ kind: "refused", reason: "no space" });
  expect(await bring("n1")).toMatchObject(outcome);
});

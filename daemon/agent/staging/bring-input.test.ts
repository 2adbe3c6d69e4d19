import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { jobId, nodeId } from "../../../model/ids.ts";
import type { MaskedValues } from "../../../model/secrets/masked-values.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { CallError } from "../../mesh/call-error.ts";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import type { JobStorage, WantedInput } from "../part/job-storage.ts";
import { TREE_CHANGES_NAME } from "../../artifacts/results/find-files.ts";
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
  warn.mockClear();
  const job = jobId(1);
  const parts = tasks.flatMap((nodes, index) =>
    nodes.map(nodeId).map((node) => ({ job: jobId(job + index), attempt: 1, node, holders: [node] })),
  );
  const wanted = {
    part: "2.1",
    input: { job, parts },
    reader: 2,
    folder: join(root, "code"),
    user: undefined,
    onBytes: () => undefined,
    warn,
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

it("takes the newest version of each file and link, also over newer code", async () => {
  sh(`for name in a b; do for folder in n1 n2 code; do echo $folder >$folder/$name; done; done
    ln -s a n1/last; ln -s b n2/last; ln -s a n1/best; ln -s b n2/best; chmod 664 n1/a; chmod 750 n2/b
    touch -hd 2020-01-01 n1/b n2/a n1/last n2/best; touch -hd 2021-01-01 n1/a n2/b n2/last n1/best`);
  await Promise.all([serve("n1"), serve("n2")]);
  expect(await bring("n1", "n2")).toEqual({ kind: "prepared" });
  expect(sh("cd code; echo $(cat a b; readlink last best; stat -c %a a b; ls ..)")).toBe(
    "n1 n2 b a 664 750 code n1 n2\n",
  );
});

it("warns if tasks wrote different files to one path, and takes the newest", async () => {
  sh(`mkdir n3; for node in n1 n2; do mkdir $node/out; echo $node >"$node/out/all scores.csv"; done
    touch -d 2020-01-01 n2/out/* n3/other`);
  await Promise.all([serve("n1"), serve("n2"), serve("n3")]);
  expect(await bringTasks(["n1"], ["n2"], ["n3"])).toEqual({ kind: "prepared" });
  expect(sh("cat code/out/* code/other")).toBe("n1\n");
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/out\/all scores\.csv.*job files get 1_INDEX/)]]);
});

it("does not warn of equal files, bytecode, lists of changes, or the versions of one task's nodes", async () => {
  sh(String.raw`for node in n1 n2 n3; do
      mkdir -p $node/__pycache__; echo $node >$node/__pycache__/a.pyc
      echo same >$node/config; printf '+%s\0' $node >$node/.gpumesh-tree
    done
    echo old >n2/model; echo new >n3/model`);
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
  expect(withSpace.mock.lastCall?.[0]).toMatchObject({ part: "2.1", bytes: 7 });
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

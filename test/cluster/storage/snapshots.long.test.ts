// Needs: python
import { execFile } from "node:child_process";
import { chmodSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 4, slots: 1, spot: (number) => number === 3 });
  chmodSync(mesh.dir, 0o755);
});
afterAll(() => mesh?.stop());

/** The script has `await NAME`, which waits until the test calls `release` with that name. */
function submit(script: string, more: object = {}): Promise<number> {
  const commandLine = `await() { until [ -e ${mesh.dir}/$GPUMESH_JOB_ID.$1 ]; do sleep 0.1; done; }\n${script}`;
  const user = process.getuid?.() === 0 ? { runAs: "nobody" } : {};
  return mesh.submit({
    slotsPerNode: 1,
    checkpoint: "out",
    launch: { everyNode: { commandLine } },
    ...user,
    ...more,
  });
}

const release = (id: number, name: string): void => writeFileSync(join(mesh.dir, `${id}.${name}`), "");
const checkpoint = async (id: number) => (await mesh.client.job(id)).checkpoint!;
const untilBytes = (id: number, bytes: number): Promise<void> =>
  mesh.until(async () => (await checkpoint(id)).bytes === bytes, `a checkpoint of ${bytes} bytes`);
const gangOf = async (id: number): Promise<string[]> =>
  (await mesh.client.job(id)).attempts.at(-1)!.parts.map(({ node }) => node);

/** Overwrites the blocks of this size on the nodes that the pattern names. */
function damage(nodes: string, bytes: number): void {
  const blocks = globSync(`${mesh.dir}/${nodes}/block-store/blocks/*`).filter(
    (path) => statSync(path, { throwIfNoEntry: false })?.size === bytes,
  );
  expect(blocks).not.toEqual([]);
  for (const path of blocks) writeFileSync(path, "x".repeat(bytes));
}

it("gives each node the shards of all, as their user, after a node has died in the middle of a save", async () => {
  const id = await submit(
    `if [ -e out/1 ]; then touch out/1/* && cat out/last/* | wc -c; ls out; exit; fi
     mkdir out/1; head -c 5000000 /dev/urandom >out/1/$GPUMESH_NODE_INDEX; ln -s 1 out/last
     await next; echo saving; while :; do date +%N >out/half; sleep 0.05; done`,
    { nodeCount: 2, shared: false },
  );
  await untilBytes(id, 10_000_000);
  const gang = await gangOf(id);
  expect((await checkpoint(id)).nodes.toSorted()).toEqual(gang.toSorted());
  release(id, "next");
  await mesh.until(async () => (await mesh.log(id)).includes("saving"), "the next save");
  await mesh.daemon(gang[0]!).killNode();
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("10000000\n1\nlast\n".repeat(2));
  await mesh.daemon(gang[0]!).start();
});

it("gives each node its own files beside the directory after a node has died, over those of the setup", async () => {
  const id = await submit(
    `if [ -e out/model ]; then echo $GPUMESH_NODE_INDEX: $(cat own env/config) $(ls env); exit; fi
     echo of-$GPUMESH_NODE_INDEX >own; echo mine >env/config; rm env/old
     [ $GPUMESH_NODE_INDEX = 1 ] || echo 1 >out/model; await end`,
    { nodeCount: 2, shared: false, setup: "mkdir env && touch env/config env/old env/lib" },
  );
  await untilBytes(id, 2 * 10 + 2);
  const [, second] = await gangOf(id);
  await mesh.daemon(second!).killNode();
  await mesh.succeeded(id);
  const lines = (await mesh.log(id)).split("\n").filter((line) => /^\d:/.test(line));
  expect(lines.toSorted()).toEqual(["0: of-0 mine config lib", "1: of-1 mine config lib"]);
  await mesh.daemon(second!).start();
});

it("restarts on a fresh copy before the first save, and keeps the files beside the directory after it", async () => {
  const id = await submit(
    `echo \${GPUMESH_RESUMED:-0} >>runs; cat runs
     [ $GPUMESH_ATTEMPT != 2 ] || echo 1 >out/model
     [ $GPUMESH_ATTEMPT = 3 ] || await end`,
  );
  await mesh.until(async () => (await checkpoint(id)).whyNone.includes("fresh copy"), "a first snapshot");
  await mesh.client.requeueJob(id);
  await untilBytes(id, 4);
  await mesh.client.requeueJob(id);
  expect((await mesh.succeeded(id)).warning).toContain("starts over");
  expect(await mesh.log(id)).toBe("0\n1\n");
});

it("replaces a lost copy, and goes on after its own daemon's restart", async () => {
  const id = await submit("echo 1 >out/a; await next; echo 2 >out/b; await end");
  await untilBytes(id, 2);
  const [first, second] = (await checkpoint(id)).nodes;
  await mesh.daemon(second!).killNode();
  await mesh.until(async () => !(await checkpoint(id)).nodes.includes(second!), "another holder");
  expect((await checkpoint(id)).nodes).toHaveLength(2);
  await mesh.daemon(second!).start();
  await mesh.daemon(first!).stop();
  await mesh.daemon(first!).start();
  release(id, "next");
  await untilBytes(id, 4);
  release(id, "end");
  await mesh.succeeded(id);
});

it("keeps a save on SIGTERM, and deletes the checkpoints that newer ones replace", async () => {
  const id = await submit(
    `trap 'printf 4444 >out/model; exit 143' TERM
     for text in 1 22 333; do printf $text >out/model; await $text; done`,
  );
  const trees = (): string[] => globSync(`${mesh.dir}/*/block-store/trees/*`);
  const before = new Set(trees());
  for (const text of ["1", "22", "333"]) {
    await untilBytes(id, text.length);
    if (text !== "333") release(id, text);
  }
  await mesh.client.cancel(id);
  await mesh.inState(id, "cancelled");
  expect(await checkpoint(id)).toMatchObject({ bytes: 4 });
  await expect.poll(() => trees().filter((tree) => !before.has(tree))).toHaveLength(4);
});

it.each([
  [0, "last\n"],
  [3, "marked\n"],
])("after a save on SIGTERM and an exit with %i, a job resumes from %j", async (code, found) => {
  const program = `import os, pathlib, signal, sys, time
model = pathlib.Path("out/model")
signal.signal(signal.SIGTERM, lambda *_: (model.write_text("last\\n"), sys.exit(${code})))
model.write_text("marked\\n")
pathlib.Path(os.environ["GPUMESH_CHECKPOINT_MARK"]).touch()
time.sleep(600)`;
  const id = await submit(`if [ -e out/model ]; then cat out/model; else python3 -c '${program}'; fi`, {
    savesOnNotice: true,
  });
  await untilBytes(id, 7);
  await mesh.client.requeueJob(id);
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe(found);
});

it.each([
  ["one holder", 300_001, "300001\n"],
  ["all holders", 300_002, "4\n"],
])("restores no block that is damaged on %s", async (where, bytes, found) => {
  const id = await submit(
    `if [ -e out/model ]; then tr -d x <out/model | wc -c; exit; fi
     echo old >out/model; await next; head -c ${bytes} /dev/zero >out/model; await end; exit 1`,
    { maxRetries: 1 },
  );
  await untilBytes(id, 4);
  release(id, "next");
  await untilBytes(id, bytes);
  damage(where === "one holder" ? (await checkpoint(id)).nodes[1]! : "*", bytes);
  release(id, "end");
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe(found);
  expect((await checkpoint(id)).problem.includes("is damaged")).toBe(where === "all holders");
});

it("tries the older checkpoint once if the newest holds half a save, and says so", async () => {
  const id = await submit(
    `if [ -e out/model ]; then grep whole out/model; exit; fi
     echo whole >out/model; await next; printf wh >out/model; await end; exit 1`,
    { maxRetries: 1 },
  );
  await untilBytes(id, 6);
  release(id, "next");
  await untilBytes(id, 2);
  release(id, "end");
  const { attempts } = await mesh.succeeded(id);
  expect(attempts).toHaveLength(4);
  expect(JSON.stringify(attempts[2])).toContain("may hold half a save");
});

it("freezes a gang whose memory maps never rest, and finds both nodes at one instant", async () => {
  const program = `
import mmap, os, socket, time
rank, address = int(os.environ["GPUMESH_NODE_INDEX"]), (os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"]))
peer = socket.socket() if rank else socket.create_server(address).accept()[0]
while rank and peer.connect_ex(address): time.sleep(0.1)
file = open(f"out/{rank}", "w+b"); file.truncate(8); table = mmap.mmap(file.fileno(), 0)
for step in range(1, 10**7):
    table[:] = b"%8d" % step; peer.send(b"."); peer.recv(1); time.sleep(0.0002)`;
  const id = await submit(`python3 -c '${program}'`, { nodeCount: 2, shared: false });
  await untilBytes(id, 16);
  await gpumesh("job", "files", "get", String(id), "--checkpoint", "--to", "maps");
  const [one = 0, other = 0] = [0, 1].map((rank) => Number(readFileSync(`${mesh.dir}/maps/${rank}`, "utf8")));
  expect(one).toBeGreaterThan(1);
  expect(Math.abs(one - other)).toBeLessThanOrEqual(1);
  await mesh.client.cancel(id);
  await mesh.inState(id, "cancelled");
});

it("warns of a checkpoint that was not read, and lets new code go back to it as the same run", async () => {
  const id = await submit(
    "echo $GPUMESH_RUN_ID $PWD $GPUMESH_ATTEMPT | tee out/model; [ $GPUMESH_ATTEMPT = 2 ]",
    { maxRetries: 1 },
  );
  await mesh.succeeded(id);
  expect((await checkpoint(id)).problem).toContain(
    `--resume-args. To resume from that checkpoint: gpumesh run --resume-from ${id}@2`,
  );
  mkdirSync(`${mesh.dir}/fixed`);
  writeFileSync(`${mesh.dir}/fixed/run.sh`, "cut -d ' ' -f 1,3 out/model; echo $GPUMESH_RUN_ID 1");
  const [run] = (await mesh.log(id)).split(" ");
  expect(await gpumesh("run", "--resume-from", `${id}@2`, "--workdir", "fixed", "--", "sh run.sh")).toBe(
    `${run} 1\n`.repeat(2),
  );
});

it("starts without its resume arguments if only the settings were saved, and keeps its compile cache", async () => {
  const script =
    'echo lr >out/args; mkdir -p $TRITON_CACHE_DIR; echo >>$TRITON_CACHE_DIR/n; [ $GPUMESH_ATTEMPT != 1 ] && [ -z "$GPUMESH_RESUMED" ]';
  const { attempts } = await mesh.succeeded(await submit(script, { maxRetries: 1 }));
  expect(attempts.map(({ reason }) => reason.includes("without its resume arguments"))).toEqual([
    false,
    false,
    true,
    false,
  ]);
  expect(
    globSync(`${mesh.dir}/*/setups/*/compile-cache/triton/n`)
      .map((path) => readFileSync(path, "utf8"))
      .join(""),
  ).toBe("\n\n\n\n");
});

it("warns of saves beside the directory, and spares a saver's helper at SIGTERM", async () => {
  const program = `
import os, signal, time
stops = []
signal.signal(signal.SIGTERM, lambda *_: stops.append(1))
helper = os.fork()
if not helper: open("/proc/self/comm", "w").write("wandb-core")
time.sleep(0.1); open("model.pt", "w").write("w")
while not stops: time.sleep(0.01)
if helper:
    time.sleep(0.5)
    if os.waitpid(helper, os.WNOHANG) == (0, 0): open("out/model", "w").write("saved")`;
  const id = await submit(`python3 -c '${program}'`);
  await mesh.until(
    async () => (await checkpoint(id)).problem.includes("has written model.pt"),
    "the warning",
  );
  expect((await mesh.client.storage()).checkpointProblems).toMatchObject([{ jobId: id }]);
  await mesh.client.cancel(id);
  await mesh.inState(id, "cancelled");
  expect(await checkpoint(id)).toMatchObject({ bytes: 6, problem: "" });
});

async function gpumesh(...words: readonly string[]): Promise<string> {
  const line = [cliProgram, "--context", mesh.contextDir, ...words];
  return (await promisify(execFile)(process.execPath, line, { cwd: mesh.dir })).stdout;
}

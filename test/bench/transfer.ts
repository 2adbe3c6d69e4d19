import { execFileSync } from "node:child_process";
import { randomBytes, randomFillSync } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { Cli } from "../../cli/cli.ts";
import { makeTestMesh } from "../../cli/client/test-mesh.fixture.ts";
import { placeFiles } from "../../cli/commands/job/place-files.ts";
import { saveFiles } from "../../cli/commands/job/save-files.ts";
import { filesOfFolder } from "../../cli/commands/submit/code/files-of-folder.ts";
import { table } from "../../cli/output/table.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import { installRelease, LAST_RELEASE } from "../release/release.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { ticksOf, TICKS_PER_SECOND } from "./process-use.ts";
import { measureOtherTools, measureTool } from "./transfer/other-tools.ts";
import { ownCpuMs, plainStream } from "./transfer/plain-stream.ts";
import { measureBusiestThread, measureSharedFolder, WRITERS } from "./transfer/shared-folder.ts";

const VOTERS = 3;
const LARGE_FILES = 4;
const RSYNC_ROUNDS = 3;
const SMALL_BYTES = 20_000;
const WAIT_MS_MAX = 1_800_000;

interface Files {
  readonly count: number;
  readonly bytesEach: number;
}

interface Cost {
  readonly transfer: string;
  readonly ms: number;
  /** Of the busier side: the client, or a daemon with its child processes. */
  readonly cpuMs: number;
  readonly side: string;
  /** Of all daemons and the client. */
  readonly allCpuMs: number;
}

/**
 * Moves large and small files on each way that they take through a mesh, and compares that with a plain TLS stream. n4 and n5
 * have never voted. The job runs on n4, and the client uploads to n4. The mesh chooses the nodes for second copies.
 *
 *   --gb N      the size of the large files together (2); they are moved seven times
 *   --files N   the number of files of 20 kB (50000)
 *   --rsync     only compares a checkpoint of the large files with `rsync --fsync`
 *   --shared    measures the shared folder instead, which needs root, sshfs and openssh-server
 *   --release   compares with the daemons of the last release instead
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const options = {
    gb: { type: "string", default: "2" },
    files: { type: "string", default: "50000" },
    rsync: { type: "boolean", default: false },
    shared: { type: "boolean", default: false },
    release: { type: "boolean", default: false },
  } as const;
  const { values } = parseArgs({ args: [...flags], options });
  const [gb, count] = [Number(values.gb), Number(values.files)];
  if (!(gb > 0 && Number.isInteger(count) && count >= 100))
    throw new Error("--gb wants a number above 0, and --files a whole number from 100 on");
  if (values.rsync) return compareWithRsync(gb);
  if (values.release) return compareWithRelease(gb, count);
  return values.shared ? compareSharedFolder(Math.min(gb, 2)) : measure(repositoryRoot, gb, count);
}

/** Both begin with the same files in the page cache, and end with a synced copy behind an encrypted connection. */
async function compareWithRsync(gb: number): Promise<BenchResult> {
  await using stack = new AsyncDisposableStack();
  const mesh = stack.adopt(await startMesh(repositoryRoot), (started) => started.stop());
  const job = stack.use(await startSavingJob(mesh));
  const rounds = [];
  for (let round = 1; round <= RSYNC_ROUNDS; round++) {
    const folder = makeFolder(mesh, { count: LARGE_FILES, bytesEach: Math.round((gb * 1e9) / LARGE_FILES) });
    const rsync = await measureTool("rsync --fsync over ssh", folder);
    const meter = new Meter(mesh);
    await job.save(folder, `step-${round}`);
    rounds.push({ round, checkpoint: meter.lap("checkpoint"), rsync });
  }
  const rows = rounds.map(({ round, checkpoint, rsync }) => [
    String(round),
    ...[checkpoint, rsync].map(
      ({ ms, allCpuMs }) => `${((gb * 1e6) / ms).toFixed(0)} (${(allCpuMs / 1_000 / gb).toFixed(2)})`,
    ),
    (rsync.ms / checkpoint.ms).toFixed(2),
  ]);
  const heads = ["save", "checkpoint: MB/s (CPU s/GB)", "rsync --fsync", "to rsync (goal 1)"];
  return { table: table(heads, rows, 120), result: { gb, rounds } };
}

async function compareSharedFolder(gb: number) {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), "gm-plain-"));
  const bytes = Math.round(gb * 1e9);
  const plain = await measurePlain({ dir: folder.path }, { count: 1, bytesEach: bytes });
  const shared = await measureSharedFolder(bytes);
  const cpu = (ms: number): string => `${(ms / 1_000 / gb).toFixed(2)} (${(ms / plain.cpuMs).toFixed(1)})`;
  const rows = shared.map(({ way, ms, mountingCpuMs, servingCpuMs, sshMs }) => [
    way,
    cpu(mountingCpuMs),
    cpu(servingCpuMs),
    ((gb * 1e6) / ms).toFixed(0),
    (sshMs / ms).toFixed(2),
  ]);
  const heads = [
    "shared folder",
    "mounting: CPU s/GB (to plain)",
    "serving",
    "MB/s",
    "to sshfs over OpenSSH",
  ];
  const busiestThread = await measureBusiestThread(bytes);
  const lines = [
    table(heads, [...rows, ["goal", "(3.5)", "(3.5)", "", "1"]], 120),
    `busiest thread while ${WRITERS} nodes write: ${(100 * busiestThread).toFixed(0)} % of the serving (goal 30)`,
  ];
  return { table: lines.join("\n"), result: { shared, busiestThread } };
}

/** The two take turns, and the smallest cost of each counts. */
async function compareWithRelease(gb: number, count: number): Promise<BenchResult> {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), "gm-release-"));
  const release = join(folder.path, LAST_RELEASE);
  installRelease(release, LAST_RELEASE);
  const runs: (Awaited<ReturnType<typeof measure>>["result"] & { readonly isRelease: boolean })[] = [];
  for (const isRelease of [true, false, false, true])
    runs.push({ ...(await measure(isRelease ? release : repositoryRoot, gb, count)).result, isRelease });
  const rows = (runs[0]?.large ?? []).map(({ transfer }, nth) => {
    const ratio = (files: "large" | "small", key: "ms" | "cpuMs"): string => {
      const least = (isRelease: boolean): number =>
        Math.min(
          ...runs.flatMap((one) => (one.isRelease === isRelease ? (one[files][nth]?.[key] ?? NaN) : [])),
        );
      return (least(false) / least(true)).toFixed(2);
    };
    return [transfer, ratio("large", "cpuMs"), ratio("large", "ms"), ratio("small", "cpuMs")];
  });
  return {
    table: table(["to the release (goal 1.1)", "CPU", "time", "CPU/small file"], rows, 120),
    result: { runs },
  };
}

function startMesh(root: string): Promise<TestMesh> {
  return TestMesh.start({
    daemons: 5,
    program: () => join(root, "daemon/main.js"),
    spot: (number) => number > VOTERS,
    pool: (number) => `n${number}`,
    environment: () => ({ NODE_OPTIONS: `--import=${import.meta.resolve("./transfer/loop-delay.ts")}` }),
  });
}

async function measure(root: string, gb: number, count: number) {
  const mesh = await startMesh(root);
  try {
    const largeFiles = { count: LARGE_FILES, bytesEach: Math.round((gb * 1e9) / LARGE_FILES) };
    const plain = await measurePlain(mesh, largeFiles);
    const source = makeFolder(mesh, largeFiles);
    const tools = await measureOtherTools(source).finally(() => fs.rmSync(source, { recursive: true }));
    await takeLoopDelay(mesh);
    const large = [...(await moveDataSet(mesh, largeFiles)), ...(await moveJobFiles(mesh, largeFiles)).costs];
    const loopDelayMs = await takeLoopDelay(mesh);
    const smallFiles = { count, bytesEach: SMALL_BYTES };
    const ofData = await moveDataSet(mesh, smallFiles);
    const { costs, resentPercent } = await moveJobFiles(mesh, smallFiles);
    const small = [...ofData, ...costs];
    const smallLoopDelayMs = await takeLoopDelay(mesh);
    const rows = large.map(({ transfer, cpuMs, ms, side }, nth) => [
      transfer,
      `${(cpuMs / 1_000 / gb).toFixed(2)} (${side})`,
      (cpuMs / plain.cpuMs).toFixed(2),
      ((gb * 1e6) / ms).toFixed(0),
      (plain.ms / ms).toFixed(2),
      `${((small[nth]?.cpuMs ?? Number.NaN) / count).toFixed(2)} (${small[nth]?.side})`,
    ]);
    const lines = [
      table(
        ["transfer", "CPU s/GB", "to plain", "MB/s", "to plain", "CPU ms/small file"],
        [...rows, ["goal", "", "2.5", "", "0.6", "0.4"]],
        120,
      ),
      table(
        ["the same bytes", "CPU s/GB of all ends", "MB/s"],
        [...large.slice(2, 4), ...tools].map(({ transfer, allCpuMs, ms }) => [
          transfer,
          (allCpuMs / 1_000 / gb).toFixed(2),
          ((gb * 1e6) / ms).toFixed(0),
        ]),
        120,
      ),
      `plain stream: ${(plain.cpuMs / 1_000 / gb).toFixed(2)} CPU s/GB; ${((gb * 1e6) / plain.ms).toFixed(0)} MB/s into a file`,
      `longest event loop delay of n4 and n5: ${loopDelayMs} ms while ${(gb * large.length).toFixed(1)} GB moved (goal 50), ${smallLoopDelayMs} ms with small files`,
      `sent after 1 % of the files changed: ${resentPercent.toFixed(2)} % (goal 1.5)`,
    ];
    return {
      table: lines.join("\n"),
      result: { gb, count, plain, tools, large, small, loopDelayMs, smallLoopDelayMs, resentPercent },
    };
  } finally {
    await mesh.stop();
  }
}

async function measurePlain(mesh: Pick<TestMesh, "dir">, files: Files): Promise<Pick<Cost, "ms" | "cpuMs">> {
  const { ca, daemon } = await makeTestMesh();
  const credentials = { ca, cert: daemon.certificate, key: daemon.key };
  const folder = makeFolder(mesh, files);
  const { cpuMs } = await plainStream(credentials, folder, null);
  const { ms } = await plainStream(credentials, folder, `${folder}.copy`);
  for (const path of [folder, `${folder}.copy`]) fs.rmSync(path, { recursive: true });
  return { cpuMs, ms };
}

async function moveDataSet(mesh: TestMesh, files: Files): Promise<readonly Cost[]> {
  const folder = makeFolder(mesh, files);
  const client = await mesh.clientOf(mesh.daemon("n4"));
  const meter = new Meter(mesh);
  const onProgress = ({ bytes }: { readonly bytes: number }): void => {
    if (bytes === files.count * files.bytesEach && meter.costs.length === 0) meter.lap("data put");
  };
  const tree = await client
    .putTree(folder, filesOfFolder(folder, { isDataSet: true }).files, { onProgress })
    .finally(() => client.close());
  await mesh.client.setDataSet("bench", tree);
  meter.lap("its second copy");
  const pool = mesh.daemons.findLast(({ name }) => !tree.nodes.includes(name))?.name;
  await succeed(
    mesh,
    await mesh.submit({ pool, data: [{ name: "bench" }], customToolkitSettings: { commandLine: "true" } }),
  );
  meter.lap("data set to a job");
  fs.rmSync(folder, { recursive: true });
  return meter.costs;
}

async function moveJobFiles(
  mesh: TestMesh,
  files: Files,
): Promise<{ readonly costs: readonly Cost[]; readonly resentPercent: number }> {
  await using job = await startSavingJob(mesh);
  // While a job runs, only files that are newer than its start are listed as its results.
  const [first, changed] = [makeFolder(mesh, files), makeFolder(mesh, files, 100)];
  const { id, save } = job;
  const meter = new Meter(mesh);
  await save(first);
  meter.lap("checkpoint");
  for (const isCheckpoint of [true, false]) {
    const listed = await mesh.client.jobFiles(id, { checkpoint: isCheckpoint });
    if (listed.files.length < files.count) throw new Error(`only ${listed.files.length} files are listed`);
    const to = join(mesh.dir, "got");
    const cli = { stderr: new PassThrough().resume() } as unknown as Cli;
    const { missed } = await saveFiles(cli, mesh.client, id, placeFiles(listed.files, to, { merge: false }), {
      to,
      force: false,
      attempt: 0,
    });
    if (missed.length > 0) throw new Error(missed[0]);
    meter.lap(`job files get${isCheckpoint ? " --checkpoint" : ""}`);
    fs.renameSync(to, `${first}.got.${isCheckpoint}`);
  }
  // A holder stores each block that it is sent, and no other.
  const blocks = (): Set<string> => new Set(fs.globSync(`${mesh.dir}/n[1235]/block-store/blocks/*`));
  const before = blocks();
  if (fs.readdirSync(changed).length > 0) await save(changed);
  const resent = [...blocks().difference(before)].reduce((sum, path) => sum + fs.statSync(path).size, 0);
  const last = new Meter(mesh);
  await job.end();
  last.lap("outputs.keep");
  return {
    costs: [...meter.costs, ...last.costs],
    resentPercent: (100 * resent) / (files.count * files.bytesEach),
  };
}

/** A job on n4. `save` moves files into its directory, has it touch its mark, and waits until the leader knows the checkpoint. */
async function startSavingJob(mesh: TestMesh) {
  const pipe = join(fs.mkdtempSync(join(mesh.dir, "shell-")), "pipe");
  execFileSync("mkfifo", [pipe]);
  const shell = await fs.promises.open(pipe, "r+");
  const id = await mesh.submit({
    pool: "n4",
    checkpoint: "out",
    outputs: { keep: 2 },
    customToolkitSettings: { commandLine: `sh <${pipe}` },
  });
  await mesh.inState(id, "running");
  const checkpoint = async () => (await mesh.client.job(id)).checkpoint;
  const save = async (folder: string, to = "files"): Promise<void> => {
    const saved = join(mesh.daemon("n4").folder, `jobs/${id}.1/code/out`, to);
    const before = (await checkpoint())?.savedAtMs;
    // The job sees the two folders on different mounts, so its own `mv` would copy the bytes.
    if (fs.existsSync(saved))
      for (const name of fs.readdirSync(folder)) fs.renameSync(join(folder, name), join(saved, name));
    else fs.renameSync(folder, saved);
    await shell.write('touch "$GPUMESH_CHECKPOINT_MARK"\n');
    await mesh.until(
      async () => (await sleep(100), (await checkpoint())?.savedAtMs !== before),
      "a checkpoint",
      WAIT_MS_MAX,
    );
  };
  const end = async (): Promise<void> => {
    await shell.write("exit\n");
    await succeed(mesh, id);
  };
  return { id, save, end, [Symbol.asyncDispose]: () => shell.close() };
}

async function succeed(mesh: TestMesh, id: number): Promise<void> {
  await mesh.client.wait(id, { signal: AbortSignal.timeout(WAIT_MS_MAX) });
  await mesh.succeeded(id);
}

/** Writes every `step`th file. No two blocks are equal. */
function makeFolder(mesh: Pick<TestMesh, "dir">, { count, bytesEach }: Files, step = 1): string {
  const folder = fs.mkdtempSync(join(mesh.dir, "files-"));
  const piece = randomBytes(Math.min(bytesEach, 1_000_000));
  for (let file = step; file <= count; file += step)
    for (let left = bytesEach; left > 0; left -= piece.length)
      fs.appendFileSync(join(folder, `${file}.bin`), randomFillSync(piece, 0, 16).subarray(0, left));
  const toSync = count > LARGE_FILES ? ["--file-system", "."] : [".", ...fs.readdirSync(folder)];
  execFileSync("sync", toSync, { cwd: folder });
  return folder;
}

/** The longest of the daemons that do not vote, since the last call. */
async function takeLoopDelay(mesh: TestMesh): Promise<number> {
  let longest = 0;
  for (const { folder, pid } of mesh.daemons.slice(VOTERS)) {
    const path = join(folder, "loop-delay");
    fs.rmSync(path, { force: true });
    process.kill(pid, "SIGUSR2");
    await mesh.until(() => fs.existsSync(path), path);
    longest = Math.max(longest, Math.round(Number(fs.readFileSync(path, "utf8"))));
  }
  return longest;
}

/** Measures transfers that follow each other. */
class Meter {
  readonly costs: Cost[] = [];
  readonly #mesh: TestMesh;
  #last;

  constructor(mesh: TestMesh) {
    this.#mesh = mesh;
    this.#last = this.#read();
  }

  lap(transfer: string): Cost {
    const now = this.#read();
    const used = [...now.cpuMs].map(([side, ms]) => ({
      side,
      cpuMs: ms - (this.#last.cpuMs.get(side) ?? 0),
    }));
    const cost = {
      transfer,
      ms: now.at - this.#last.at,
      allCpuMs: used.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
      ...used.reduce((a, b) => (b.cpuMs > a.cpuMs ? b : a)),
    };
    this.costs.push(cost);
    this.#last = now;
    return cost;
  }

  #read(): { readonly at: number; readonly cpuMs: ReadonlyMap<string, number> } {
    const daemons = this.#mesh.daemons.map(
      ({ name, pid }) => [name, (1_000 * ticksOf(pid)) / TICKS_PER_SECOND] as const,
    );
    return { at: performance.now(), cpuMs: new Map([...daemons, ["client", ownCpuMs()]]) };
  }
}

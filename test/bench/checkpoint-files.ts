import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { table } from "../../cli/output/table.ts";
import { writeBundle } from "../../package/bundle.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { ownTicks, TICKS_PER_SECOND, ticksOf } from "./process-use.ts";

const SAVES = 5;
const SAVE_BYTES = 2e6;
const FILES_PER_FOLDER = 1_000;
const WAIT_MS_MAX = 900_000;
/** A declared save has the time stamp of its file, and the clock of a file system lags by up to so much. */
const CLOCK_TICK_MS = 10;
/** About so many runs of `find` fit between two listings. */
const LISTING_EVERY_FINDS = 20;
const REST_FINDS = 5 * LISTING_EVERY_FINDS;
const WAYS = ["guess", "mark file", "named mark"] as const;
type Way = (typeof WAYS)[number];

/**
 * A job on one of two bundled daemons has many small files in its checkpoint directory, and saves 2 MB more, five times. Gives the
 * median CPU time of that daemon's workers from a save until its checkpoint is replicated, beside that of
 * `find -printf '%s %T@'` on the directory. Also gives the median time for that, and the share of a core at rest.
 *
 *   --files N,...   the numbers of small files (50000,500000)
 *   --ways W,...    how a save is declared: guess, mark file, named mark (all)
 *   --program FILE  the daemon of another build, such as lib/daemon/main.js of an unpacked archive
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: {
      files: { type: "string", default: "50000,500000" },
      ways: { type: "string", default: WAYS.join() },
      program: { type: "string" },
    },
  });
  await using bundle = await fs.promises.mkdtempDisposable(join(tmpdir(), "gm-bundle-"));
  if (values.program === undefined) await writeBundle(bundle.path);
  const program = values.program ?? join(bundle.path, "daemon/main.js");
  const rows = [];
  for (const files of values.files.split(",").map(Number))
    for (const way of WAYS.filter((one) => values.ways.split(",").includes(one))) {
      console.error(`${files} files, ${way}`);
      await using stack = new AsyncDisposableStack();
      const started = await TestMesh.start({ daemons: 2, slots: 1, program: () => program });
      const mesh = stack.adopt(started, () => started.stop());
      rows.push({ files, way, ...(await measure(mesh, files, way)) });
    }
  const heads = [
    "files",
    "way",
    "save, CPU s",
    "find, CPU s",
    "ratio",
    "with the daemon",
    "replicated after, s",
    "at rest, % of a core",
  ];
  const cells = rows.map(({ files, way, saveCpu, daemonCpu, findCpu, seconds, restShare }) => [
    String(files),
    way,
    saveCpu.toFixed(2),
    findCpu.toFixed(2),
    ...[saveCpu / findCpu, (saveCpu + daemonCpu) / findCpu, seconds, 100 * restShare].map((value) =>
      value.toFixed(1),
    ),
  ]);
  return { table: table(heads, cells, Infinity), result: { rows } };
}

async function measure(mesh: TestMesh, files: number, way: Way) {
  const id = await mesh.submit({
    command: "sleep infinity",
    checkpoint: "out",
    nodeNames: { only: ["n1"] },
    ...(way === "named mark" && { checkpointMark: "step-*.pt" }),
  });
  await mesh.inState(id, "running");
  const { folder: data, pid } = mesh.daemon("n1");
  const attemptDir = join(data, "jobs", `${id}.1`);
  const folder = join(attemptDir, "code/out");
  const readCpu = (): number => (ticksOf(pid) - ownTicks(pid)) / TICKS_PER_SECOND;

  const save = async (step: number) => {
    const [cpuBefore, ticksBefore, savedAtMs] = [readCpu(), ownTicks(pid), Date.now()];
    fs.writeFileSync(join(folder, `step-${step}.pt`), randomBytes(SAVE_BYTES));
    if (way === "mark file") fs.writeFileSync(join(attemptDir, "checkpointed"), String(step));
    for await (const { checkpoint } of mesh.client.watch(id, { signal: AbortSignal.timeout(WAIT_MS_MAX) }))
      if ((checkpoint?.savedAtMs ?? 0) >= savedAtMs - CLOCK_TICK_MS) break;
    const daemonCpu = (ownTicks(pid) - ticksBefore) / TICKS_PER_SECOND;
    return { cpu: readCpu() - cpuBefore, daemonCpu, seconds: (Date.now() - savedAtMs) / 1_000 };
  };

  writeSamples(join(data, "samples"), files);
  fs.renameSync(join(data, "samples"), join(folder, "samples"));
  await save(0);
  const finds = [];
  // After a pause, as the worker's listings are.
  for (let run = 0; run < 5; run++) finds.push(await sleep(1_000).then(() => timeFind(folder)));
  const findCpu = median(finds);
  const [restCpu, restMs] = [readCpu(), REST_FINDS * findCpu * 1_000];
  await sleep(restMs);
  const restShare = ((readCpu() - restCpu) * 1_000) / restMs;
  const saves = [];
  for (let step = 1; step <= SAVES; step++) {
    // The saves meet all phases of the listings.
    await sleep((step / SAVES) * LISTING_EVERY_FINDS * findCpu * 1_000);
    saves.push(await save(step));
  }
  const [saveCpu, seconds] = [median(saves.map(({ cpu }) => cpu)), median(saves.map((one) => one.seconds))];
  return { saveCpu, daemonCpu: median(saves.map(({ daemonCpu }) => daemonCpu)), findCpu, seconds, restShare };
}

function writeSamples(folder: string, files: number): void {
  for (let file = 0; file < files; file++) {
    const parent = join(folder, `epoch-${Math.floor(file / FILES_PER_FOLDER)}`);
    if (file % FILES_PER_FOLDER === 0) fs.mkdirSync(parent, { recursive: true });
    fs.writeFileSync(join(parent, `sample-${file}.png`), randomBytes(100));
  }
}

function timeFind(folder: string): number {
  const script = `TIMEFORMAT='%3U %3S'; { time find "$0" -printf '%s %T@' >/dev/null; } 2>&1`;
  const [user = NaN, system = NaN] = execFileSync("bash", ["-c", script, folder], { encoding: "utf8" })
    .split(" ")
    .map(Number);
  return user + system;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;
}

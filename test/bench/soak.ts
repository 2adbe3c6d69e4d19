import { execFile, execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { connectMesh, type Mesh } from "../../cli/client/client.ts";
import { PartFolder } from "../../daemon/executor/part-folder.ts";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { daemonOf } from "../../daemon/setup/lock.ts";
import { cliProgram, daemonProgram } from "../../package/programs.fixture.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const ROUND_MS = 120_000;
const JOBS_PER_ROUND = 20;
const TRAIN =
  "while :; do cat out/* >/dev/null 2>&1; head -c 4M /dev/urandom >out/new; mv out/new out/model.pt; echo saved; sleep 15; done";

type Samples = readonly Readonly<Record<string, number>>[];
type Cli = (...words: readonly string[]) => Promise<string>;

/**
 * Real daemons on an ext4 disk of their own, for --minutes (60); needs root. Every two minutes a spot pool grows for small jobs and
 * shrinks again, the jobs of an earlier round are removed, and a job that saves 4 MB every 15 s is requeued or loses its machine.
 * The slopes are those of the leader, without the first third.
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { minutes } = parseArgs({
    args: [...flags],
    options: { minutes: { type: "string", default: "60" } },
  }).values;
  const disk = mkdtempSync(join(tmpdir(), "gm-soak-"));
  const dir = join(disk, "mesh");
  execFileSync("sh", [
    "-ec",
    'truncate -s 8G "$0.img"; mkfs.ext4 -q "$0.img"; mount -o loop "$0.img" "$0"; mkdir "$0/code"; echo >"$0/code/train"',
    disk,
  ]);
  const env = {
    ...process.env,
    GPUMESH_CONTEXT: join(dir, "context"),
    NODE_OPTIONS: `--expose-gc --import ${join(import.meta.dirname, "soak/report-heap.js")}`,
  };
  const node: Cli = async (...words) =>
    (await promisify(execFile)(process.execPath, words, { env, cwd: join(disk, "code") })).stdout;
  const gpumesh: Cli = (...words) => node(cliProgram, ...words);
  try {
    await node(daemonProgram, "up", "--dev", "1", "--slots", "1", "--data", dir);
    const mesh = await connectMesh({ context: env.GPUMESH_CONTEXT });
    const { leader } = await mesh.status();
    const { used, ...work } = await runRounds(
      mesh,
      gpumesh,
      dir,
      (Number(minutes) * 60_000) / ROUND_MS,
    ).finally(() => mesh.close());
    const doctor = await gpumesh("doctor").catch((error: unknown) => (error as { stdout: string }).stdout);
    const samples = readFileSync(join(dir, leader, "soak.jsonl"), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as Samples[number]);
    const slopes = {
      "heap after collection (MB)": fitLine(samples, "heapUsed", 1e6),
      "resident memory (MB)": fitLine(samples, "rss", 1e6),
      "open files": fitLine(samples, "files", 1),
      "disk of all nodes (MB)": fitLine(used, "bytes", 1e6),
    };
    const rows = Object.entries(slopes).map(
      ([name, { mean, perHour }]) =>
        `${name.padEnd(28)} mean ${mean.toFixed(1)}, ${perHour.toFixed(1)} an hour`,
    );
    return {
      table: [...rows, doctor].join("\n"),
      result: { ...work, slopes },
      failed: /^(error|warning)/m.test(doctor),
    };
  } finally {
    await node(daemonProgram, "up", "--stop", "--data", dir);
    execFileSync("sh", ["-c", 'umount -l "$0"; rm -r "$0" "$0.img"', disk]);
  }
}

async function runRounds(mesh: Mesh, gpumesh: Cli, dir: string, rounds: number) {
  for (const pool of ["small", "long"])
    await gpumesh(
      "pool",
      "create",
      pool,
      "--spot",
      "0-2",
      "--dedicated",
      "0",
      "--cpus",
      "2",
      "--memory",
      "2GiB",
      "--idle",
      "20s",
    );
  const long = Number.parseInt(
    await gpumesh(
      "run",
      "-d",
      "--pool",
      "long",
      "--upload",
      "--checkpoint",
      "out",
      "--set",
      "nodeTimeout=10s",
      "--",
      TRAIN,
    ),
    10,
  );
  const [used, batches, machines] = [[] as Samples[number][], [] as number[][], new Set<string>()];
  for (let round = 0; round < rounds; round++) {
    const over = sleep(ROUND_MS);
    const node = (await mesh.job(long)).attempts.at(-1)?.parts[0]?.node ?? "";
    if (round % 3 === 1) await gpumesh("job", "requeue", String(long));
    if (round % 3 === 2) await evict(new DataFolder(join(dir, "machines", node)));
    const files = Array.from({ length: JOBS_PER_ROUND }, (_, at) => {
      const commandLine = `yes loss | head -c 100k${at % 5 === 0 ? "; head -c 2M /dev/urandom >model.pt" : ""}`;
      return {
        jobFile: JSON.stringify({
          pool: "small",
          slotsPerNode: 0.25,
          customToolkitSettings: { commandLine },
        }),
      };
    });
    const ids = (await mesh.submitAll(files)).map((job) => (job.kind === "submitted" ? job.jobId : 0));
    for (const id of ids)
      if ((await mesh.wait(id)).state !== "succeeded")
        throw new Error(await gpumesh("job", "show", String(id)));
    for (const { name } of await mesh.nodes()) machines.add(name);
    batches.push(ids);
    const old = batches.at(-3)?.map(String);
    if (old !== undefined) {
      await gpumesh("job", "files", "get", old[0] ?? "", "model.pt", "--to", join(dir, "fetched"));
      rmSync(join(dir, "fetched"), { recursive: true });
      await gpumesh("job", "remove", "--yes", ...old);
    }
    await over;
    const { bsize, blocks, bfree } = statfsSync(dir);
    used.push({ atMs: Date.now(), bytes: bsize * (blocks - bfree) });
  }
  return {
    used,
    jobs: batches.flat().length,
    machines: machines.size - 1,
    attempts: (await mesh.job(long)).attempts.length,
  };
}

/** The machine vanishes with its disk. */
async function evict(folder: DataFolder): Promise<void> {
  const pid = daemonOf(folder);
  if (pid !== null) process.kill(pid, "SIGKILL");
  PartFolder.abandonAll(folder.executor);
  await PartFolder.untilAllEnded(folder.executor);
  rmSync(folder.path, { recursive: true, force: true, maxRetries: 10 });
}

/** By least squares. */
function fitLine(samples: Samples, key: string, unit: number) {
  const points = samples
    .slice(Math.floor(samples.length / 3))
    .map((one) => ({ x: (one["atMs"] ?? 0) / 3_600_000, y: (one[key] ?? 0) / unit }));
  const average = (value: (point: (typeof points)[number]) => number): number =>
    points.reduce((sum, point) => sum + value(point), 0) / points.length;
  const [middle, mean] = [average(({ x }) => x), average(({ y }) => y)];
  return {
    mean,
    perHour: average(({ x, y }) => (x - middle) * (y - mean)) / average(({ x }) => (x - middle) ** 2),
  };
}

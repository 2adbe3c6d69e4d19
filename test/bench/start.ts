import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const ROUNDS_DEFAULT = 20;
/** By then the garbage of the start has been collected. */
const REST_S = 60;
/** The kernel counts CPU time in this clock on all Linux machines (sysconf(_SC_CLK_TCK)). */
const TICKS_PER_SECOND = 100;

const execute = promisify(execFile);

/** One of the two ways to run gpumesh, with a mesh of one daemon. */
interface Product {
  readonly gpumesh: string;
  readonly mesh: TestMesh;
}

/** The smallest values of the checkout and of the archive. */
type Pair = readonly [checkout: number, archive: number];

/**
 * Compares the unpacked archive with this checkout: the CPU time of their starts and the memory of their daemons.
 * The two take turns. The smallest of all values counts, because other work on the machine only adds to them.
 *
 *   --rounds N   how often they start (20)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { rounds: { type: "string" } } });
  const rounds = Number(values.rounds ?? ROUNDS_DEFAULT);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const archive = mkdtempSync(join(tmpdir(), "gpumesh-start-"));
  const meshes: TestMesh[] = [];
  const open = async (command: string, program: string): Promise<Product> => {
    const mesh = await TestMesh.start({ daemons: 1, program: () => program });
    meshes.push(mesh);
    return { gpumesh: command, mesh };
  };
  try {
    await execute("npm", ["run", "--silent", "package", "--", "--folder", archive], { cwd: repositoryRoot });
    const both = [
      await open(join(repositoryRoot, "package/gpumesh"), join(repositoryRoot, "daemon/main.js")),
      await open(join(archive, "bin/gpumesh"), join(archive, "lib/daemon/main.js")),
    ] as const;
    const versionMs = await smallest(both, rounds, (product) => commandMs(product, "--version"));
    const nodeListMs = await smallest(both, rounds, (product) => commandMs(product, "node", "list"));
    const daemonMs = await smallest(both, rounds, startMs);
    await sleep(REST_S * 1_000);
    const daemonMb = await smallest(both, 1, residentMb);
    return report({ versionMs, nodeListMs, daemonMs, daemonMb });
  } finally {
    for (const mesh of meshes) await mesh.stop();
    rmSync(archive, { recursive: true });
  }
}

async function smallest(
  [checkout, archive]: readonly [Product, Product],
  rounds: number,
  measure: (product: Product) => Promise<number>,
): Promise<Pair> {
  let least: Pair = [Infinity, Infinity];
  for (let round = 0; round < rounds; round += 1)
    least = [Math.min(least[0], await measure(checkout)), Math.min(least[1], await measure(archive))];
  return least;
}

/** The CPU time of a command and of the shell that starts it. */
async function commandMs({ gpumesh, mesh }: Product, ...words: readonly string[]): Promise<number> {
  const script = 'TIMEFORMAT="%U %S"; time "$@" >/dev/null';
  const env = { ...process.env, LC_ALL: "C", GPUMESH_CONTEXT: mesh.contextDir };
  const { stderr } = await execute("bash", ["-c", script, "bash", gpumesh, ...words], { env });
  const [user = NaN, system = NaN] = stderr.split(" ").map(Number);
  return (user + system) * 1_000;
}

/** The CPU time that a daemon has taken when it serves. */
async function startMs({ mesh }: Product): Promise<number> {
  const daemon = mesh.daemon("n1");
  await daemon.stop();
  await daemon.start();
  const stat = readFileSync(`/proc/${daemon.pid}/stat`, "utf8").replace(/^.*\) /s, "");
  const [user = NaN, system = NaN] = stat.split(" ").slice(11, 13).map(Number);
  return ((user + system) * 1_000) / TICKS_PER_SECOND;
}

async function residentMb({ mesh }: Product): Promise<number> {
  const status = readFileSync(`/proc/${mesh.daemon("n1").pid}/status`, "utf8");
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) / 1_000;
}

function report(results: Readonly<Record<string, Pair>>): BenchResult {
  const rows = Object.entries(results).map(([name, [checkout, archive]]) => {
    const ratio = Math.round((archive / checkout) * 100) / 100;
    return { name, checkout: Math.round(checkout), archive: Math.round(archive), ratio };
  });
  const lines = rows.map(({ name, checkout, archive, ratio }) =>
    [name.padEnd(10), ...[checkout, archive, ratio].map((value) => String(value).padStart(8))].join("  "),
  );
  return {
    table: [`${" ".repeat(10)}  checkout   archive     ratio`, ...lines].join("\n"),
    result: Object.fromEntries(rows.map(({ name, ...metrics }) => [name, metrics])),
  };
}

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { residentMb, ticksOf, TICKS_PER_SECOND } from "./process-use.ts";

const TASKS = 30;
const FETCHES = 3;
const MIB = 2 ** 20;

/**
 * The CPU time in which one daemon and its children run a task with uploaded code, and in which they serve its files to
 * `job files get`. A large daemon holds buffers, whose pages a fork has to map. Each daemon warms up with one array.
 *
 *   --ballast N,...   the MiB of buffers in each daemon (0,450)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const options = { ballast: { type: "string", default: "0,450" } } as const;
  const { ballast } = parseArgs({ args: [...flags], options }).values;
  if (!/^\d+(?:,\d+)*$/.test(ballast)) throw new Error(`--ballast wants whole numbers of MiB: ${ballast}`);
  const rows = [];
  for (const mib of ballast.split(",")) rows.push(await measureDaemon(Number(mib)));
  const lines = rows.map(
    ({ daemonMb, runMs, fetchMs }) =>
      `daemon of ${daemonMb} MB: ${runMs} ms to run a task, ${fetchMs} ms to fetch its files`,
  );
  return { table: lines.join("\n"), result: { rows } };
}

async function measureDaemon(ballastMib: number) {
  const fill = `--import=data:text/javascript,globalThis.ballast=Buffer.alloc(${ballastMib * MIB},1)`;
  const wrap = () => ["sh", "-c", `node=$1; shift; exec "$node" '${fill}' "$@"`, "sh"];
  const mesh = await TestMesh.start({ daemons: 1, slots: 2, wrap });
  try {
    const { pid } = mesh.daemon("n1");
    const code = join(mesh.dir, "project");
    mkdirSync(code);
    writeFileSync(join(code, "task.sh"), "echo done; echo 1 >result.txt\n");
    const env = { ...process.env, GPUMESH_CONTEXT: mesh.contextDir };
    const gpumesh = (cwd: string, ...words: string[]) =>
      promisify(execFile)(process.execPath, [join(repositoryRoot, "cli/main.ts"), ...words], { cwd, env });
    const msPerTask = async (work: () => Promise<unknown>, times: number): Promise<number> => {
      const before = ticksOf(pid);
      for (let time = 0; time < times; time++) await work();
      return Number((((ticksOf(pid) - before) * 1_000) / TICKS_PER_SECOND / TASKS / times).toFixed(1));
    };
    let array = "";
    const runArray = async (): Promise<void> => {
      const words = ["--detach", "--upload", "--array", `1-${TASKS}`, "--slots", "1", "--", "sh", "task.sh"];
      array = (await gpumesh(code, "run", ...words)).stdout.trim();
      await mesh.succeeded(Number(array));
    };
    const fetchFiles = () => gpumesh(mkdtempSync(join(mesh.dir, "to-")), "job", "files", "get", array);
    await runArray();
    await fetchFiles();
    const runMs = await msPerTask(runArray, 1);
    const fetchMs = await msPerTask(fetchFiles, FETCHES);
    return { daemonMb: Math.round(residentMb(pid)), runMs, fetchMs };
  } finally {
    await mesh.stop();
  }
}

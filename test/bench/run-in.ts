import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const FOLDERS = 20;
const FILES_PER_FOLDER = 15;
const GOAL_MS = 500;

const execute = promisify(execFile);

/**
 * The time from the start of `run --in` to the first line of a Python script, after an edit of that line. The CLI and the
 * daemons are those of the archive, and the project has 301 files. `job exec` takes turns with it, for comparison.
 *
 *   --rounds N   how many edits (15)
 *   --nodes N    of the shell (1)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const options = {
    rounds: { type: "string", default: "15" },
    nodes: { type: "string", default: "1" },
  } as const;
  const { values } = parseArgs({ args: [...flags], options });
  const [rounds, nodes] = [Number(values.rounds), Number(values.nodes)];
  if (![rounds, nodes].every((count) => Number.isInteger(count) && count > 0))
    throw new Error("--rounds and --nodes want whole numbers above 0");
  await using stack = new AsyncDisposableStack();
  const archive = mkdtempSync(join(tmpdir(), "gpumesh-run-in-"));
  stack.defer(() => rmSync(archive, { recursive: true }));
  await execute(process.execPath, ["package/main.ts", "--folder", archive], { cwd: repositoryRoot });
  const mesh = await TestMesh.start({ daemons: nodes, program: () => join(archive, "lib/daemon/main.js") });
  stack.defer(() => mesh.stop());
  const gpumesh = join(archive, "bin/gpumesh");
  const cwd = makeProject(join(mesh.dir, "project"));
  const env = { ...process.env, HOME: mesh.dir, GPUMESH_CONTEXT: mesh.contextDir };
  await execute(gpumesh, ["shell", "-d", "--name", "dev", "--upload", "--nodes", values.nodes], { cwd, env });
  const words = ["run", "--in", "dev", "--", "python3", "train.py"];
  await execute(gpumesh, words, { cwd, env });

  const time = async (call: readonly string[], expected: string): Promise<number> => {
    const begun = performance.now();
    const child = spawn(gpumesh, call, { cwd, env, stdio: ["ignore", "pipe", "ignore"] });
    const closed = once(child, "close");
    const [line] = (await Promise.race([once(child.stdout, "data"), closed])) as [unknown];
    const ms = Math.round(performance.now() - begun);
    await closed;
    if (!String(line).includes(expected)) throw new Error(`${call.join(" ")} has printed ${String(line)}`);
    return ms;
  };
  const [times, execTimes]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round++) {
    writeFileSync(join(cwd, "train.py"), `print("edit ${round}")\n`);
    times.push(await time(words, `edit ${round}`));
    execTimes.push(await time(["job", "exec", ...words.slice(2)], `edit ${round}`));
  }
  const [medianMs, execMedianMs] = [times, execTimes].map(
    (all) => all.toSorted((a, b) => a - b)[Math.floor(rounds / 2)],
  );
  const [leastMs, mostMs] = [Math.min(...times), Math.max(...times)];
  const [load, cores] = [Number(loadavg()[0]?.toFixed(1)), availableParallelism()];
  return {
    table: `first line after an edit: median ${medianMs} ms, from ${leastMs} to ${mostMs} ms (goal: ${GOAL_MS} ms)
job exec, which sends nothing: median ${execMedianMs} ms
load: ${load} on ${cores} cores`,
    result: { rounds, nodes, leastMs, medianMs, mostMs, execMedianMs, load, cores },
  };
}

function makeProject(folder: string): string {
  for (let part = 0; part < FOLDERS; part++) {
    mkdirSync(join(folder, `part${part}`), { recursive: true });
    for (let file = 0; file < FILES_PER_FOLDER; file++)
      writeFileSync(join(folder, `part${part}/module${file}.py`), `value = ${part * file}\n`.repeat(400));
  }
  writeFileSync(join(folder, "train.py"), "");
  return folder;
}

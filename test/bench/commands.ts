import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { writeBundle } from "../../package/bundle.ts";
import { AgentFolder } from "../agent-folder.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { typed } from "./peers/trials.ts";
import { ownTicks, ticksOf, TICKS_PER_SECOND } from "./process-use.ts";

const TASKS = 2_500;
const SECRETS = 1_000;
const BAR_BYTES = 200_000_000;
/** For short commands. The kernel counts the time of the agent and the daemon in steps of 10 ms. */
const REPEATS = 10;

type Row = readonly [name: string, words: string, repeats: number];

/**
 * The CPU time of a command from the bundle: alone, with the CLI agent (its time included), and in the daemon.
 *
 *   --only TEXT   only the rows whose name has this text
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { only = "" } = parseArgs({ args: [...flags], options: { only: { type: "string" } } }).values;
  await using cleanup = new AsyncDisposableStack();
  const folder = cleanup.adopt(mkdtempSync(join(tmpdir(), "gpumesh-commands-")), (path) =>
    rmSync(path, { recursive: true }),
  );
  await writeBundle(folder);
  const mesh = await TestMesh.start({ daemons: 1, program: () => join(folder, "daemon/main.js") });
  cleanup.defer(() => mesh.stop());
  const agents = cleanup.adopt(new AgentFolder(), (each) => each.remove());
  const program = { NODE: process.execPath, FOLDER: folder, GPUMESH_CONTEXT: mesh.contextDir };
  const type = (words: string, repeats = 1, variables = {}) =>
    typed(
      { environment: { ...program, ...variables } },
      `cd "$FOLDER/work"; "$NODE" -- ../cli/main.cjs ${words}`,
      repeats,
    );
  const rows = await prepare(mesh, join(folder, "work"), async (words) => (await type(words)).output);
  const toMs = (ticks: number): number => (ticks * 1_000) / TICKS_PER_SECOND;
  const agentMs = (): number => toMs(agents.pids().reduce((sum, pid) => sum + ownTicks(pid), 0));
  const daemonMs = (): number => toMs(ticksOf(mesh.daemon("n1").pid ?? 0));
  const result: Record<string, Record<"alone" | "withAgent" | "daemon", number>> = {};
  for (const [name, words, repeats] of rows.filter(([each]) => each.includes(only))) {
    const line = `${words} >/dev/null`;
    const alone = (await type(line, repeats)).processorMs;
    do await type("status", 3, agents.environment);
    while (agents.pids().length === 0);
    await type(line, repeats, agents.environment);
    const [agentBefore, daemonBefore] = [agentMs(), daemonMs()];
    const front = (await type(line, repeats, agents.environment)).processorMs;
    result[name] = {
      alone: Math.round(alone),
      withAgent: Math.round(front + (agentMs() - agentBefore) / repeats),
      daemon: Math.round((daemonMs() - daemonBefore) / repeats),
    };
  }
  const lines = [
    ["CPU ms", "alone", "with agent", "daemon"],
    ...Object.entries(result).map(([name, times]) => [name, ...Object.values(times).map(String)]),
  ].map(([name = "", ...cells]) => name.padEnd(40) + cells.map((cell) => cell.padStart(12)).join(""));
  return { table: lines.join("\n"), result };
}

/** Submits the jobs that the commands ask about. */
async function prepare(
  mesh: TestMesh,
  work: string,
  gpumesh: (words: string) => Promise<string>,
): Promise<readonly Row[]> {
  mkdirSync(work);
  writeFileSync(
    join(work, "many.env"),
    Array.from({ length: SECRETS }, (_, nth) => `SECRET_${nth}=hidden-value-${nth}\n`).join(""),
  );
  const submit = (words: string): Promise<string> => gpumesh(`run -d ${words}`);
  const small = await submit("--upload 'seq 100 | tee numbers'");
  const bar = await submit(`--upload 'head -c ${BAR_BYTES} <(yes 50% | tr "\\n" "\\r")'`);
  for (const id of [small, bar]) await mesh.succeeded(Number(id));
  const later = "--no-upload --begin 24h";
  const queued = await submit(`${later} true`);
  const array = await submit(`${later} --array 1-${TASKS} true`);
  const withSecrets = await submit(`${later} --array 1-${TASKS} --env-file many.env true`);
  return [
    ["--version", "--version", REPEATS],
    ["job list", "job list", REPEATS],
    ["job logs", `job logs ${small}`, REPEATS],
    ["job files", `job files ${small}`, REPEATS],
    ["job files cat", `job files cat ${small} numbers`, REPEATS],
    ["job files get", `job files get ${small} --to "$(mktemp -dp ..)"`, REPEATS],
    ["job update", `job update ${queued} --priority low`, REPEATS],
    ["events", "events", REPEATS],
    [`job list, ${TASKS} tasks`, `job list --array ${array} --limit all`, 2],
    [`job list, ${TASKS} tasks, ${SECRETS} secrets`, `job list --array ${withSecrets} --limit all`, 2],
    ["progress bar, job logs", `job logs ${bar}`, 1],
    ["progress bar, job logs --tail", `job logs ${bar} --tail 10`, 1],
  ];
}

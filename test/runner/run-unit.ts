import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { repositoryRoot } from "../machine.ts";
import { testFiles } from "./selection.ts";
import type { Program, Suite, TestSuite, Unit } from "./suite.ts";
import { endLeftBehind, MARK_NAME } from "./left-behind.ts";
import { addFaults, Outcome, outcomeOfProgram, outcomeOfTests, type Exit } from "./outcome.ts";
import { reportFiles, REPORTS_VARIABLE, VERBOSE_VARIABLE } from "./reports.ts";

export interface RunOptions {
  readonly signal: AbortSignal;
  /** The unit gets a network namespace from which nothing can be reached. */
  readonly isIsolated: boolean;
  /** Is called now and then with the number of test files that have ended. */
  readonly onProgress: (files: number) => void;
}

/**
 * Runs one unit until it ends or reaches its time limit, and collects its output. Then ends all processes that the
 * unit has left, which count as one failure. Aborting `signal` stops the unit.
 */
export async function runUnit({ suite, files }: Unit, options: RunOptions): Promise<Outcome> {
  const mark = randomUUID();
  const outcome =
    suite.kind === "tests"
      ? await runTests(suite, files, mark, options)
      : await runProgram(suite, mark, options);
  const left = await endLeftBehind(`${MARK_NAME}=${mark}`);
  if (left.length === 0) return outcome;
  const names = left.map(({ pid, command }) => `${pid} (${command})`).join(", ");
  return addFaults(outcome, [`left processes behind, now ended: ${names}`]);
}

/** Like a real machine, it has a card with a route: without one, the launch of Open MPI differs. The cable leads nowhere. */
const MAKE_NETWORK = `set -e
ip link add eth0 type veth peer name end0
ip address add 198.51.100.2/24 dev eth0
for link in lo eth0 end0; do ip link set "$link" up; done
exec "$@"`;
const IN_OWN_NETWORK = ["unshare", "--net", "sh", "-c", MAKE_NETWORK, "sh"];
/** Of a longer output, only the end is kept. */
const OUTPUT_CHARACTERS_MAX = 1_000_000;

/**
 * How long output may still arrive after the end. The limit is necessary because a process that was left may keep the
 * pipe open.
 */
const LAST_OUTPUT_MS = 1_000;

async function runTests(
  suite: TestSuite,
  files: readonly string[],
  mark: string,
  options: RunOptions,
): Promise<Outcome> {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-test-"));
  const { tests, strayErrors, skipReasons, progress } = reportFiles(folder);
  const watch = setInterval(() => options.onProgress(textOf(progress)?.length ?? 0), 1_000);
  try {
    const isWhole = files.length === testFiles(suite).length;
    const args = [
      join(repositoryRoot, "node_modules/vitest/vitest.mjs"),
      "run",
      "--project",
      suite.name,
      ...(isWhole ? [] : files),
    ];
    const variables = { [MARK_NAME]: mark, [REPORTS_VARIABLE]: folder };
    const { exit, output } = await runToEnd(process.execPath, args, suite, variables, options);
    return {
      ...outcomeOfTests(textOf(tests), exit, textOf(strayErrors)),
      skipReasons: Outcome.shape.skipReasons.parse(JSON.parse(textOf(skipReasons) ?? "[]")),
      output,
    };
  } finally {
    clearInterval(watch);
    rmSync(folder, { recursive: true, force: true });
  }
}

function textOf(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}

async function runProgram(program: Program, mark: string, options: RunOptions): Promise<Outcome> {
  const args = ["run", "--silent", program.script, "--", ...program.args];
  const { exit, output, lastLine } = await runToEnd("npm", args, program, { [MARK_NAME]: mark }, options);
  return {
    ...outcomeOfProgram(lastLine, exit, program.sampleUnit),
    output: `$ npm ${args.join(" ")}\n${output}`,
  };
}

/**
 * Starts the command in its own process group, so that the time limit ends all of it. `output` has both streams, and
 * `lastLine` is that of standard output.
 */
async function runToEnd(
  command: string,
  args: readonly string[],
  { limitMinutes }: Suite,
  variables: Readonly<Record<string, string>>,
  { signal, isIsolated }: RunOptions,
): Promise<{ readonly exit: Exit; readonly output: string; readonly lastLine: string }> {
  const [program = "", ...words] = [...(isIsolated ? IN_OWN_NETWORK : []), command, ...args];
  const child = spawn(program, words, {
    cwd: repositoryRoot,
    detached: true,
    env: { ...process.env, ...variables },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  let stdout = "";
  const streams = [child.stdout, child.stderr];
  for (const stream of streams) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      if (process.env[VERBOSE_VARIABLE]) process.stdout.write(text);
      output = (output + text).slice(-OUTPUT_CHARACTERS_MAX);
      if (stream === child.stdout) stdout = (stdout + text).slice(-OUTPUT_CHARACTERS_MAX);
    });
  }
  const exited = once(child, "exit");
  const closed = once(child, "close");
  const end = (): void => {
    const isRunning = child.exitCode === null && child.signalCode === null;
    if (child.pid !== undefined && isRunning) process.kill(-child.pid, "SIGKILL");
  };
  const limit = AbortSignal.timeout(limitMinutes * 60_000);
  const stop = AbortSignal.any([signal, limit]);
  stop.addEventListener("abort", end);
  if (stop.aborted) end();
  await exited;
  stop.removeEventListener("abort", end);
  await Promise.race([closed, delay(LAST_OUTPUT_MS, undefined, { ref: false })]);
  for (const stream of streams) stream.destroy();
  return {
    exit: { code: child.exitCode, timedOut: limit.aborted },
    output: stripVTControlCharacters(output).trim(),
    lastLine: stdout.trimEnd().split("\n").at(-1) ?? "",
  };
}

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { ownTicks, residentMb, TICKS_PER_SECOND } from "../process-use.ts";
import type { Contender } from "./contender.ts";

/** What one trial has measured, by the names of the table's rows. */
export type Metrics = Readonly<Record<string, number>>;

const EMPTY_JOBS = 100;
const ACKNOWLEDGED_JOBS = 20;
const REST_S = 30;

/** Types a line, once or several times, and measures one time. */
export async function typed(
  { environment, enter = [] }: Pick<Contender, "environment" | "enter">,
  line: string,
  times = 1,
): Promise<{ readonly wallMs: number; readonly processorMs: number; readonly output: string }> {
  const script = `set -e; TIMEFORMAT="%R %U %S"; time for _ in {1..${times}}; do ${line}; done`;
  const options = { env: { ...process.env, LC_ALL: "C", ...environment }, cwd: "/", maxBuffer: 2 ** 26 };
  const [program, ...words] = [...enter, "bash", "-c", script];
  const { stdout, stderr } = await promisify(execFile)(program, words, options);
  const seconds = stderr.trim().split("\n").at(-1)?.split(" ") ?? [];
  const [wallMs = NaN, user = NaN, system = NaN] = seconds.map((each) => (Number(each) * 1_000) / times);
  return { wallMs, processorMs: user + system, output: stdout.trim() };
}

export async function atRest(system: Contender): Promise<Metrics> {
  const pid = await system.controller();
  await sleep(REST_S * 1_000);
  const before = ownTicks(pid);
  await sleep(REST_S * 1_000);
  const percent = ((ownTicks(pid) - before) * 100) / TICKS_PER_SECOND / REST_S;
  return { "controller at rest, MB": residentMb(pid), "controller at rest, % of a core": percent };
}

/** Each job adds a byte to a file. The CPU time is that of the whole machine: Slurm's steps leave their parents. */
export async function onFreeNodes(system: Contender): Promise<Metrics> {
  const { wallMs } = await typed(system, system.run, 3);
  await untilEmpty(system);
  const folder = mkdtempSync(join(tmpdir(), "gm-"));
  const file = join(folder, "ran");
  writeFileSync(file, "");
  const [begun, busyBefore] = [performance.now(), busyMs()];
  await typed(system, system.submit(`echo >>${file}`, EMPTY_JOBS));
  while (statSync(file).size < EMPTY_JOBS) await sleep(50);
  const seconds = (performance.now() - begun) / 1_000;
  await untilEmpty(system);
  const processorMs = (busyMs() - busyBefore) / EMPTY_JOBS;
  rmSync(folder, { recursive: true });
  return {
    "run true, ms": wallMs,
    "empty jobs a second": EMPTY_JOBS / seconds,
    "empty job, processor ms": processorMs,
  };
}

/** The jobs wait behind one that holds all nodes. */
export async function onFullNodes(system: Contender): Promise<Metrics> {
  await typed(system, system.hold);
  const submit = system.submit("true");
  const one = await typed(system, submit, 5);
  const sixteen = await typed(system, `for _ in {1..16}; do ${submit} & done; wait`);
  const array = await typed(system, system.submit("true", 1_000));
  const cancel = await typed(system, system.cancel(one.output.split("\n")[0] ?? ""));
  await typed(system, system.cancel(array.output));
  await typed(system, system.cancelAll);
  await untilEmpty(system);
  return {
    "submit, processor ms": one.processorMs,
    "submits a second, 1 shell": 1_000 / one.wallMs,
    "submits a second, 16 shells": 16_000 / sixteen.wallMs,
    "submit an array of 1,000, ms": array.wallMs,
    "cancel, ms": cancel.wallMs,
  };
}

/** Leaves the nodes full. */
export async function afterCrash(system: Contender): Promise<Metrics> {
  await typed(system, system.hold);
  await typed(system, system.submit("true"), ACKNOWLEDGED_JOBS - 1);
  const begun = performance.now();
  await system.crash();
  const known = await system.unfinished();
  return {
    "controller killed and started, ms": performance.now() - begun,
    [`controller killed: jobs kept of ${ACKNOWLEDGED_JOBS}`]: known,
  };
}

export function untilEmpty(system: Contender): Promise<void> {
  const isEmpty = async (): Promise<boolean> => (await system.unfinished()) === 0 || sleep(200, false);
  return untilOrThrow(isEmpty, 120_000, () => `the jobs of ${system.name} to end`);
}

function busyMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
}

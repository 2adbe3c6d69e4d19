import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { sendSignal } from "../../../daemon/executor/processes/processes.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { Hosts } from "../../hosts/hosts.ts";
import type { TrainingRecord } from "./records.ts";
import { NOTICE_SECONDS, SAVE_EVERY_STEPS, type ScheduledFault } from "./schedule.ts";
import { HEADS, SYSTEMS } from "./systems.ts";

const STALL_MS_MAX = 900_000;

export interface Training {
  readonly system: keyof typeof SYSTEMS;
  readonly faults: readonly ScheduledFault[];
  readonly steps: number;
  readonly saveMegabytes: number;
  /** Of each host's link, in both directions. By default there is no limit. */
  readonly megabitsPerSecond?: number;
}

export interface TrainingResult {
  readonly records: readonly TrainingRecord[];
  /** The faults, and a mesh's view of the job, on the clock of the records. */
  readonly events: readonly { readonly seconds: number; readonly text: string }[];
}

/** Runs the training in a process of its own. */
export async function train(training: Training): Promise<TrainingResult> {
  const words = [import.meta.filename, JSON.stringify(training)];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  return JSON.parse(stdout) as TrainingResult;
}

/** Runs the training on hosts of its own. */
async function runTraining(training: Training): Promise<TrainingResult> {
  const { system, faults, steps, saveMegabytes, megabitsPerSecond } = training;
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.adopt(mkdtempSync(join(tmpdir(), "gm-goodput-")), (path) =>
    rmSync(path, { recursive: true }),
  );
  const count = HEADS + 2 + faults.filter(({ kind }) => kind !== "outage").length;
  const all = Array.from({ length: count }, (_, index) => index + 1);
  const hosts = cleanUp.adopt(Hosts.make(count), (made) => made.remove());
  if (megabitsPerSecond !== undefined) for (const number of all) hosts.limitLink(number, megabitsPerSecond);
  const events: TrainingResult["events"][number][] = [];
  const note = (text: string): void => void events.push({ seconds: uptime(), text });
  const path = join(folder, "records");
  writeFileSync(path, "");
  const read = (): TrainingRecord[] =>
    Array.from(
      readFileSync(path, "utf8").matchAll(/^(\w+) (\d+) (\S+)\n/gm),
      ([, kind = "", value, seconds]) => ({ kind, value: Number(value), seconds: Number(seconds) }),
    );
  const newest = (wanted: string): number => read().findLast(({ kind }) => kind === wanted)?.value ?? 0;
  const reach = (kind: string, value: number): Promise<void> =>
    untilOrThrow(
      async () => (await sleep(200), newest(kind) >= value),
      STALL_MS_MAX,
      () => `${system} to reach ${kind} ${value}`,
    );

  const script = `${import.meta.dirname}/train.py ${steps} ${SAVE_EVERY_STEPS} ${saveMegabytes} ${path}`;
  const giveNotice = await SYSTEMS[system]({
    hosts,
    workers: all.slice(HEADS),
    folder,
    script,
    note,
    cleanUp,
  });
  for (const { kind, step, rank, seconds } of faults) {
    await reach("step", step);
    const host = newest(`host${rank}`);
    note(`${kind} of host ${host}, which has rank ${rank}`);
    if (kind === "eviction") await Promise.all([giveNotice(host), sleep(NOTICE_SECONDS * 1_000)]);
    hosts.plug(host, false);
    if (kind === "outage") await sleep(seconds * 1_000).then(() => hosts.plug(host, true));
    else for (const pid of hosts.processes(host)) sendSignal(pid, "SIGKILL");
  }
  await reach("weights", 1);
  return { records: read(), events };
}

if (import.meta.main) {
  const training = JSON.parse(process.argv[2] ?? "") as Training;
  const result = await runTraining(training);
  process.stdout.write(JSON.stringify(result));
}

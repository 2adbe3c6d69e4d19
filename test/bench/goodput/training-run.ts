import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { sendSignal } from "../../../daemon/executor/processes/processes.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { Hosts } from "../../hosts/hosts.ts";
import { NOTICE_SECONDS, SAVE_EVERY_STEPS, STEPS, type ScheduledFault } from "./schedule.ts";
import { HEADS, SYSTEMS } from "./systems.ts";

const STALL_MS_MAX = 900_000;

/** A line of the training's records. */
export interface TrainingRecord {
  readonly kind: string;
  readonly value: number;
  readonly seconds: number;
}

/** Runs the training under one system and these faults, on hosts of its own. */
async function runTraining(
  system: keyof typeof SYSTEMS,
  faults: readonly ScheduledFault[],
): Promise<readonly TrainingRecord[]> {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.adopt(mkdtempSync(join(tmpdir(), "gm-goodput-")), (path) =>
    rmSync(path, { recursive: true }),
  );
  const count = HEADS + 2 + faults.filter(({ kind }) => kind !== "outage").length;
  const all = Array.from({ length: count }, (_, index) => index + 1);
  const hosts = cleanUp.adopt(Hosts.make(count), (made) => made.remove());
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

  const script = `${import.meta.dirname}/train.py ${STEPS} ${SAVE_EVERY_STEPS} ${path}`;
  const giveNotice = await SYSTEMS[system]({ hosts, workers: all.slice(HEADS), folder, script, cleanUp });
  for (const { kind, step, rank, seconds } of faults) {
    await reach("step", step);
    const host = newest(`host${rank}`);
    if (kind === "eviction") await Promise.all([giveNotice(host), sleep(NOTICE_SECONDS * 1_000)]);
    hosts.plug(host, false);
    if (kind === "outage") await sleep(seconds * 1_000).then(() => hosts.plug(host, true));
    else for (const pid of hosts.processes(host)) sendSignal(pid, "SIGKILL");
  }
  await reach("weights", 1);
  return read();
}

if (import.meta.main) {
  const records = await runTraining(
    process.argv[2] as keyof typeof SYSTEMS,
    JSON.parse(process.argv[3] ?? "") as ScheduledFault[],
  );
  process.stdout.write(JSON.stringify(records));
}

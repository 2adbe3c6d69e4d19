import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { isLive } from "../../model/job/job.ts";
import { startTimesOf, type Interval, type StartTimes } from "../../scheduler/explain/start/start-times.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import { runInMesh } from "../../scheduler/simulate/queue/mesh.ts";
import { tasksOf } from "../../scheduler/simulate/queue/task.ts";
import { readTrace } from "../../scheduler/simulate/traces/formats.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { cluster, givenTraces } from "./queue-quality.ts";

const ASKED_EVERY = 5;

interface Asked extends StartTimes {
  readonly askedAt: number;
  readonly startedAt: number;
}

/**
 * How often jobs start when `job why` said that they would. Muri's traces run on 64 GPUs with time limits twice too long,
 * and every fifth job asks when it is submitted, if it has to wait. Other traces of that format may be named instead.
 */
export function run({ flags }: BenchArguments): Promise<BenchResult> {
  const lines = ["trace        asked  in half  in nine of ten  narrower than the wait: half  nine of ten"];
  const result: Record<string, object> = {};
  for (const file of flags.length > 0 ? flags : givenTraces()) {
    const asked = askedIn(file);
    const percent = (holds: (one: Asked) => boolean): number =>
      Math.round((100 * asked.filter(holds).length) / asked.length);
    const metrics = {
      asked: asked.length,
      inHalf: percent((one) => isIn(one.half, one)),
      inNineOfTen: percent((one) => isIn(one.nineInTen, one)),
      narrowHalf: percent((one) => isNarrow(one.half, one)),
      narrowNineOfTen: percent((one) => isNarrow(one.nineInTen, one)),
    };
    const widths = [7, 9, 16, 30, 0];
    const cells = Object.values(metrics).map((value, at) =>
      `${value}${at > 0 ? " %" : ""}`.padEnd(widths[at] ?? 0),
    );
    lines.push(`${basename(file, ".csv").padEnd(13)}${cells.join("")}`);
    result[basename(file, ".csv")] = metrics;
  }
  return Promise.resolve({ table: lines.join("\n"), result });
}

const isIn = ({ from, to }: Interval, { startedAt }: Asked): boolean => from <= startedAt && startedAt <= to;
const isNarrow = ({ from, to }: Interval, { askedAt, startedAt }: Asked): boolean =>
  to - from < startedAt - askedAt;

function askedIn(file: string): readonly Asked[] {
  const tasks = tasksOf(readTrace.muri(readFileSync(file, "utf8")).jobs, cluster, "limits");
  const waiting = new Map<JobId, Omit<Asked, "startedAt">>();
  const asked: Asked[] = [];
  let next = ASKED_EVERY;
  runInMesh(tasks, cluster, {
    order: "need",
    onDecided: (view, now) => {
      for (; next <= view.newestJob; next += ASKED_EVERY) {
        const job = view.job(jobId(next));
        const times = isLive(job) && job.state.kind === "queued" ? startTimesOf(view, job, now) : null;
        if (times !== null) waiting.set(jobId(next), { ...times, askedAt: now });
      }
    },
    onCommand: (command) => {
      if (command.kind !== "placeGang") return;
      const told = waiting.get(command.job);
      if (told !== undefined) asked.push({ ...told, startedAt: command.at });
      waiting.delete(command.job);
    },
  });
  return asked;
}

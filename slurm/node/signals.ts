import type { Job__Output } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { quote } from "../../model/text/shell-word.ts";
import { SlurmError } from "../model/getopt.ts";
import { parseSignalOption, type SignalOption } from "../model/signal-option.ts";
import type { Call } from "./call.ts";
import { SIGNALS } from "./shell-code.ts";

/** Time for a signal to reach all nodes, which then deliver it together. */
const SIGNAL_LEAD_MS = 1_500;
/** As Slurm's controller, which looks at time limits so often. A job that has just begun has no handler yet. */
export const TIME_CHECK_MS = 30_000;

/** Sends a signal to the tasks of all steps, to the batch script, or to both with all their descendants. */
export function signalCode(
  { allocation: { nodes } }: Call,
  signal: string,
  target: "steps" | "batch" | "full",
): string {
  const names = nodes.map(({ name }) => quote(name));
  const instant = nodes.length > 1 ? Date.now() + SIGNAL_LEAD_MS : "";
  return [
    SIGNALS,
    ...(target === "batch" ? [] : [`gm_on 'gm_signal ${signal} "" ${instant}' ${names.join(" ")}`]),
    ...(target === "steps"
      ? []
      : [`gm_on 'gm_signal_script ${signal} ${target === "full" ? target : ""}' ${names[0]}`]),
  ].join("\n");
}

/** The answer to `time-limit SIGNAL`, which batch.sh repeats until it succeeds, because the limit may be changed. */
export function timeLimitCode(call: Call, job: Job__Output): string {
  const { signal, target, seconds } = signalOf(call);
  const { maxRunSeconds = Infinity, deadline = Infinity } = JSON.parse(job.specJson) as JobSpec;
  const endsAt = Math.min(job.startedAtMs + (job.pausedMs ?? 0) + maxRunSeconds * 1_000, deadline);
  const leftMs =
    Math.max(endsAt - seconds * 1_000 - 2 * SIGNAL_LEAD_MS, job.startedAtMs + TIME_CHECK_MS) - Date.now();
  if (leftMs > 0) return `sleep ${Math.floor(Math.min(leftMs, TIME_CHECK_MS) / 1_000)}; exit 1`;
  return job.state === "running" ? signalCode(call, signal, target) : "";
}

/** The answer to `preempt SIGNAL`, the job's `onPreempt`. It holds SIGTERM back until the job has ended or requeued itself. */
export function preemptCode(call: Call): string {
  const { signal, target } = signalOf(call);
  const running = `"$gm_dir"/*.pid "$gm_dir"/*.step ${target === "batch" ? '"$gm_dir/script"' : ""}`;
  return [
    call.settings["GPUMESH_NODE_INDEX"] === "0" ? signalCode(call, signal, target) : SIGNALS,
    `while gm_exists ${running} && [ ! -e "$gm_dir/requeued" ]; do sleep 0.2; done`,
  ].join("\n");
}

export const MARK_REQUEUED = ': >"$gm_dir/requeued"';

function signalOf({ words: [text = ""] }: Call): SignalOption {
  const parsed = parseSignalOption(text);
  if (parsed === null) throw new SlurmError(`${text} is no value of --signal`);
  return parsed;
}

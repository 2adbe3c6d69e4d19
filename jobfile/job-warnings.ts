import { maskValue } from "../model/command-line/assignments.ts";
import { hasSteps } from "../model/command-line/shell-syntax.ts";
import { describeCommand, OPTIONAL_DIRECTORY } from "../model/job/describe-command.ts";
import { isDetachedShell } from "../model/job/preemption.ts";
import type { DefaultsLookup, JobDefaults } from "../model/pool/pool-rules.ts";
import { looksLikeCredential } from "../model/secrets/credential-names.ts";
import { durationSeconds } from "../model/text/duration.ts";
import { patched } from "./merge-patch.ts";
import { sizeOf } from "./implied.ts";
import { DEFAULT_POOL, type JobFile } from "./job-file.ts";
import { toShortPath } from "../model/job/long-names.ts";
import { NO_TIME_LIMIT } from "./schema/schema-parts.ts";
import { warnOfScript } from "./script-warning.ts";
import { toolkitOf } from "./to-toolkit.ts";
import { warnOfVolumes } from "./volumes/volume-warnings.ts";

/** A property that has no effect, and why. */
type Unused = readonly [property: string, why: string];

/** Warns of the parts of a valid job that do not do what they seem to. Releases have accepted them, so they are no faults. */
export function warnOfJob(job: JobFile, defaults: DefaultsLookup): readonly string[] {
  const ways = [job, ...(job.alternatives ?? []).map((patch) => patched(job, patch) as JobFile)];
  const [ofFirst = [], ...ofOthers] = ways.map((way) => [
    ...findLacking(way, defaults(way.pool ?? DEFAULT_POOL)),
    ...findOverruled(way),
    ...findUnusedArguments(way),
    ...findUnusedRegistry(way),
  ]);
  const fromPool = Object.keys(job.fromPool ?? {}).map(toShortPath);
  const unused = ofFirst
    .filter(([property]) => !fromPool.includes(property))
    .filter(([property]) => ofOthers.every((list) => list.some(([other]) => other === property)));
  return [
    ...new Set(ways.flatMap(warnOfCommand)),
    ...warnOfPreparation(job),
    ...unused.map(([property, why]) => `${property} has no effect ${why}`),
    ...warnOfVolumes(job.volumes),
    ...warnOfShortKeys(job),
  ];
}

/** `MINIO_KEY` may hold a short password, and `MODEL_KEY` a model's name. */
function warnOfShortKeys({ env = [] }: JobFile): readonly string[] {
  return env
    .filter(
      ({ name, value }) =>
        looksLikeCredential(name) && !looksLikeCredential(name, value) && maskValue(value) !== value,
    )
    .map(
      ({ name }) =>
        `${name} is too short to count as a credential, so other users can read it in the job's output and files: if it is one, keep it with gpumesh secret set`,
    );
}

function warnOfCommand(job: JobFile): readonly string[] {
  const toolkit = toolkitOf(job);
  if (isDetachedShell({ toolkit })) return [];
  const script = describeCommand(toolkit).replace(OPTIONAL_DIRECTORY, "");
  if (job.failFast !== false && hasSteps(script)) return [];
  if (toolkit.kind === "customToolkit") return warnOfScript("the command", script);
  // A launcher is recognised only at the start of a command.
  const cure =
    'end that line with "|| exit", or with \\ to continue it ("set -e" works too, but not before a launcher such as torchrun)';
  return warnOfScript("the command", script, cure);
}

function warnOfPreparation(job: JobFile): readonly string[] {
  const script = job.jobPreparation?.commandLine ?? "";
  const isChecked =
    job.failFast !== false && hasSteps(script) && !isDetachedShell({ toolkit: toolkitOf(job) });
  return isChecked ? [] : warnOfScript("jobPreparation", script);
}

/** The properties that need another one. */
function* findLacking(job: JobFile, defaults: JobDefaults): Iterable<Unused> {
  const hasLimit = (job.time ?? NO_TIME_LIMIT) !== NO_TIME_LIMIT || defaults["time"] !== undefined;
  if (job.onTimeLimit === "requeue" && !hasLimit)
    yield ["onTimeLimit", "unless the job or its pool has a time limit: set time"];
  if (job.moveUpAfter !== undefined && job.alternatives === undefined && job.spot !== "prefer")
    yield ["moveUpAfter", "without alternatives: add some, or a range such as nodes: 2:4"];
  if (job.spread && sizeOf(job).wholeNodes) yield ["spread", "on whole nodes: set gpus or slots"];
  const setsInterval = typeof job.export === "object" && job.export.every !== undefined;
  if (setsInterval && job.checkpoint === undefined && job.fromPool?.["export"] === undefined)
    yield ["export.every", "without a checkpoint directory: set checkpoint"];
  if (job.setup === undefined && job.env?.some(({ name }) => name === "SETUP_REFRESH"))
    yield ["--setup-refresh", "without a setup: add --setup COMMAND"];
}

/** The properties that another one switches off. */
function* findOverruled(job: JobFile): Iterable<Unused> {
  const overruled = (rival: string, areSet: Readonly<Record<string, unknown>>): readonly Unused[] =>
    Object.keys(areSet)
      .filter((property) => areSet[property])
      .map((property) => [property, `with ${rival}: remove one of the two`]);
  const { retries, moveUpAfter, nodeTimeout, onPreempt, savesOnNotice, stopGrace } = job;
  if (job.requeue === false)
    yield* overruled("requeue: false, once the job has started", {
      retries,
      moveUpAfter,
      onTimeLimit: job.onTimeLimit === "requeue",
      onNodeLost: job.onNodeLost === "restart",
      "onHang: restart": job.onHang === "restart" && job.fromPool?.["onHang"] === undefined,
    });
  if (job.deadline !== undefined) yield* overruled("a deadline", { moveUpAfter });
  if (job.onNodeLost === "wait") yield* overruled("onNodeLost: wait", { nodeTimeout });
  if (stopGrace !== undefined && durationSeconds(stopGrace) === 0)
    yield* overruled(`stopGrace: ${stopGrace}`, { onPreempt, savesOnNotice });
}

function* findUnusedArguments(job: JobFile): Iterable<Unused> {
  const toolkit = toolkitOf(job);
  if (toolkit.kind !== "tensorFlow") return;
  if (toolkit.workerArguments && toolkit.workerCount === 1)
    yield ["workerCommandLineArgs", "with one worker, which is the master: use masterCommandLineArgs"];
  if (toolkit.serverArguments && toolkit.serverCount === 0)
    yield ["parameterServerCommandLineArgs", "without a parameter server: set parameterServerCount"];
}

function* findUnusedRegistry({ image = "", containerSettings }: JobFile): Iterable<Unused> {
  const { serverUrl = "" } = containerSettings?.imageSourceRegistry ?? {};
  const [host = ""] = serverUrl.replace(/^\w+:\/\//, "").split("/");
  const isDockerHub = /(?:^|\.)docker\.(?:io|com)$/.test(host);
  if (host !== "" && !isDockerHub && !image.startsWith(`${host}/`))
    yield ["serverUrl", `on where the image comes from: begin the image's name with ${host}/`];
}

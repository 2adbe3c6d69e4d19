import { h, type ComponentChild } from "preact";
import type { CheckpointStatus__Output as Checkpoint } from "../proto/gen/gpumesh/v1/CheckpointStatus.ts";
import type { Invocation__Output as Invocation } from "../proto/gen/gpumesh/v1/Invocation.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { findOptionalDirectory, OPTIONAL_DIRECTORY } from "../model/job/describe-command.ts";
import type { JobSpec } from "../model/job/job.ts";
import { describeGoodput, measureLostWork } from "../model/metrics/goodput.ts";
import { describeProperties } from "../model/text/properties.ts";
import { describeTimeLimit } from "../model/text/time-limit.ts";
import { ago } from "./amounts.ts";
import { linksTo, linkTo, userLink } from "./links.ts";
import { facts } from "./table.ts";
import { parametersOf, size, span } from "./words.ts";

type Facts = Parameters<typeof facts>[0];

const NODES_NAMED_MAX = 8;

export function commandView({ invocation }: Job): ComponentChild {
  const attributes = { class: "job-command", role: "region", "aria-label": "Command", tabIndex: 0 };
  return invocation && h("pre", attributes, invocation.command.replace(OPTIONAL_DIRECTORY, ""));
}

/** The facts of `gpumesh job show`. */
export function jobFacts(job: Job): ComponentChild {
  const { state, array, member, trial, checkpoint, invocation } = job;
  const parts = state === "queued" ? [] : (job.attempts.at(-1)?.parts ?? []);
  const nodes = new Set([...parts.map(({ node }) => node), ...job.components.flatMap((one) => one.nodes)]);
  return facts([
    ["Component of", job.component ? linkTo("job", job.component.mainId, `job ${job.component.mainId}`) : ""],
    ["User", userLink(job.submittedBy)],
    ["Priority", job.priority],
    ["Pool", linkTo("pool", job.pool)],
    ["GPUs", requestedGpus(job) || job.gpus || ""],
    ["Time limit", describeTimeLimit(job)],
    ["From pool", describeProperties((JSON.parse(job.specJson) as JobSpec).fromPool)],
    ["Nodes", nodeLinks([...nodes])],
    ["Submitted", ago(job.submittedAtMs)],
    ["Started", ago(job.startedAtMs) || null],
    ["Ended", ago(job.endedAtMs) || null],
    ["Exit code", state === "failed" && array === null ? job.exitCode : ""],
    [
      "Interruptions",
      job.evictions === 0 ? "" : `${job.evictions}, ${span(measureLostWork(job))} of work lost`,
    ],
    ["Goodput", job.goodput ? describeGoodput(job.goodput, span) : ""],
    ["Task of", member && linkTo("job", member.arrayId, `array ${member.arrayId}`)],
    ["Trial of", trial && linkTo("sweep", trial.sweepId, `sweep ${trial.sweepId}`)],
    ["Parameters", trial && parametersOf(trial)],
    ...(checkpoint === null ? [] : checkpointFacts(checkpoint)),
    ...(invocation === null ? [] : codeFacts(invocation)),
    ["Workspace", `${job.workspace}/${job.experiment}`],
    ["Export", [job.export?.url, job.export?.failure ?? job.export?.problem].filter(Boolean).join(": ")],
    ["Lost", job.lostFiles ?? ""],
    ["Warning", job.warning?.split("\n").map((line) => h("div", null, line)) ?? ""],
    ["Removed", job.removedAtMs === 0 ? "" : [ago(job.removedAtMs), ` by ${job.removedBy}`]],
  ]);
}

/** Empty for a job that asks for no number of GPUs. */
function requestedGpus({ specJson, nodeCount, array, components }: Job): string {
  const { shape } = JSON.parse(specJson) as {
    readonly shape: { readonly gpus?: number; readonly part?: object };
  };
  if (!shape.gpus || components.length > 0) return "";
  return `${shape.part ? "a part of one" : nodeCount * shape.gpus}${array ? " per task" : ""}`;
}

function checkpointFacts(checkpoint: Checkpoint): Facts {
  const { directory, savedAtMs, whyNone, shared, bytes, nodes, lostNodes, resumesJobId } = checkpoint;
  const place = shared ? "on shared storage" : [`${size(bytes)} on `, nodeLinks(nodes)];
  const observed = shared ? "last written " : "snapshot taken ";
  const verb = checkpoint.declared ? "saved " : observed;
  const none = directory === "" ? "none" : `none: ${whyNone}`;
  return [
    [
      "Checkpoint",
      savedAtMs === 0 ? none : [verb, ago(savedAtMs), " in ", h("code", null, directory), ", ", place],
    ],
    ["Copies", shared || checkpoint.copies === undefined ? "" : String(checkpoint.copies)],
    ["Unreachable", nodeLinks(lostNodes)],
    ["Continues", resumesJobId === 0 ? "" : linkTo("job", resumesJobId, `job ${resumesJobId}`)],
  ];
}

function codeFacts({
  git,
  command,
  onCopy,
  workingDirectory,
  pythonEnvironment,
  image,
  inputsFrom,
}: Invocation): Facts {
  return [
    [
      "Commit",
      git && [
        h("code", { title: git.commit }, git.commit.slice(0, 10)),
        git.dirty && " with uncommitted changes",
      ],
    ],
    ["Directory", onCopy ? "uploaded copy" : (findOptionalDirectory(command) ?? workingDirectory)],
    ["Environment", pythonEnvironment?.prefix ?? image],
    ["Inputs from", inputsFrom.length === 0 ? "" : linksTo("job", inputsFrom)],
  ];
}

export function nodeLinks(nodes: readonly string[]): ComponentChild {
  const more = nodes.length - NODES_NAMED_MAX;
  return nodes.length === 0
    ? null
    : [linksTo("node", nodes.slice(0, NODES_NAMED_MAX)), more > 0 && ` and ${more} more`];
}

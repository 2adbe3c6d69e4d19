import { h, type ComponentChild } from "preact";
import type { AttemptPart__Output as AttemptPart } from "../proto/gen/gpumesh/v1/AttemptPart.ts";
import type { Explanation__Output as Explanation } from "../proto/gen/gpumesh/v1/Explanation.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { NodeWait__Output as NodeWait } from "../proto/gen/gpumesh/v1/NodeWait.ts";
import type { SubmitJobReply__Output as Submitted } from "../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import { actionButton, type Action } from "./actions.ts";
import { call } from "./calls.ts";
import { Chart } from "./chart.ts";
import { linesIn } from "./log-metrics.ts";
import { JobFiles } from "./job-files.ts";
import { JobLog } from "./job-log.ts";
import { jobTable, stateMark, type JobList } from "./job-table.ts";
import { JobUsage } from "./job-usage.ts";
import { linkTo, withLinks } from "./links.ts";
import { facts, tableSection, type Column } from "./table.ts";
import { asShown, hasEnded, jobNumber, parametersOf, short, span, time } from "./words.ts";

/** One job: why it is as it is, where it runs, and what it writes. */
export class JobPage {
  readonly #id: number;
  readonly #files: JobFiles;
  readonly #usage = new JobUsage();
  readonly #changed: () => void;
  #job: Job | null = null;
  #why: Explanation | null = null;
  #members: JobList | null = null;
  #log: JobLog | null = null;
  /** The command whose log is shown; empty for the first one. */
  #command = "";
  /** Only lines with this text are shown. */
  #search = "";

  /** @param changed is called when there is something new to show */
  constructor(id: number, changed: () => void) {
    this.#id = id;
    this.#files = new JobFiles(id, changed);
    this.#changed = changed;
  }

  get title(): string {
    return `Job ${this.#id}`;
  }

  get isFlowing(): boolean {
    return this.#job?.state !== "queued";
  }

  async readOn(): Promise<void> {
    const jobId = this.#id;
    const job = await call<Job>("GetJob", { jobId });
    this.#why = job.state === "queued" ? await call<Explanation>("ExplainJob", { jobId }) : null;
    if (job.array !== null) this.#members = await call<JobList>("ListJobs", { arrayId: jobId, limit: 100 });
    this.#job = job;
    if (job.array === null) await Promise.all([this.#readLog(job), this.#usage.readOn(job)]);
  }

  async #readLog(job: Job): Promise<void> {
    const attempt = job.attempts.at(-1);
    const command = this.#command || attempt?.parts.flatMap((part) => part.commands)[0];
    if (attempt === undefined || command === undefined) return;
    if (this.#log?.attempt !== attempt.number || this.#log.command !== command)
      this.#log = new JobLog(job.id, attempt.number, command);
    await this.#log.readOn();
  }

  view(): ComponentChild {
    const job = this.#job;
    if (job === null) return h("p", { class: "quiet" }, "Asking the mesh …");
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, `${jobNumber(job)} ${job.name}`, " ", stateMark(job)),
      h("p", { class: "lead" }, withLinks(leadOf(job))),
      !hasEnded(job) && actionButton(cancel(job), this.#changed),
      hasEnded(job) && isSingle(job) && actionButton(submitAgain(job), this.#changed),
      this.#why !== null && changesView(this.#why),
      factsView(job),
      partsView(job),
      this.#members !== null && jobTable("Array tasks", this.#members, Date.now()),
      h("div", { class: "charts" }, this.#usage.view(), this.#metricsView()),
      job.array === null && this.#logView(job),
      job.array === null && this.#files.view(),
    );
  }

  /** What the program says about itself, over the part of the log that is here. */
  #metricsView(): ComponentChild {
    const xText = (nth: number): string => `value ${Math.round(nth)}`;
    return linesIn(this.#log?.output.text ?? "").map((line) =>
      h(Chart, { key: line.name, title: line.name, lines: [line], xText, yText: short }),
    );
  }

  #logView(job: Job): ComponentChild {
    const commands = job.attempts.at(-1)?.parts.flatMap((part) => part.commands) ?? [];
    const choose = (event: Event): void => {
      this.#command = (event.target as HTMLSelectElement).value;
      this.#changed();
    };
    const search = (event: Event): void => {
      this.#search = (event.target as HTMLInputElement).value.toLowerCase();
      this.#changed();
    };
    const found = (text: string): string =>
      asShown(text)
        .split("\n")
        .filter((line) => line.toLowerCase().includes(this.#search))
        .join("\n");
    const options = commands.map((command) => h("option", { key: command }, command));
    const logs = [
      ["Output", this.#log?.output.text ?? ""],
      ["stderr", this.#log?.errors.text ?? ""],
    ] as const;
    const written = logs.filter(([, text]) => text !== "");
    return h(
      "section",
      null,
      commands.length > 1 && h("label", null, "Log of ", h("select", { onChange: choose }, options), " "),
      written.length > 0 && h("label", null, "Filter ", h("input", { type: "search", onInput: search })),
      written.length === 0 && h("p", { class: "quiet" }, "It has written nothing to its log."),
      written.map(([title, text]) => [
        h("h2", null, title),
        h("pre", { class: "log", tabIndex: 0, "aria-label": title }, found(text)),
      ]),
    );
  }
}

function cancel(job: Job): Action {
  const request = (): object | null =>
    confirm(`Cancel job ${jobNumber(job)} (${job.name})?`) ? { jobId: job.id } : null;
  return { title: "Cancel job", needs: "contributor", call: "CancelJob", request };
}

function submitAgain(job: Job): Action {
  const request = (): object | null =>
    confirm(`Submit a new job like ${job.id} (${job.name})?`) ? { jobId: job.id } : null;
  const answered = ({ jobId, faults }: Submitted): void => {
    if (faults.length > 0)
      throw new Error(faults.map(({ path, found, allowed }) => `${path}: ${found}; ${allowed}`).join("\n"));
    location.hash = `#/job/${jobId}`;
  };
  return { title: "Submit again", needs: "contributor", call: "ResubmitJob", request, answered };
}

function isSingle({ array, member, trial }: Job): boolean {
  return array === null && member === null && trial === null;
}

function leadOf(job: Job): string {
  if (job.reason !== "") return job.reason;
  const nodes = job.attempts.at(-1)?.parts.map(({ node }) => node) ?? [];
  if (job.state === "running")
    return `It has run on ${nodes.join(", ")} for ${span(Date.now() - job.startedAtMs)}.`;
  if (job.state === "succeeded")
    return `It ran for ${span(job.endedAtMs - job.startedAtMs)} and exited with 0.`;
  return "";
}

function changesView({ changes, wait, starts }: Explanation): ComponentChild {
  const line = ({ kind, to, preempts }: Explanation["changes"][number]): string => {
    if (kind === "cancel") return `gpumesh job cancel ${to}`;
    if (kind === "resume") return `gpumesh node resume ${to}`;
    if (to === "") return `without ${kind}`;
    return `${kind}: ${to}${preempts.length === 0 ? "" : `, in the place of job ${preempts.join(", ")}`}`;
  };
  return h(
    "section",
    null,
    starts &&
      h(
        "p",
        null,
        `Nine in ten of such jobs start between ${time(starts.nineInTenFromMs)} and ${time(starts.nineInTenToMs)}.`,
      ),
    changes.length > 0 && h("h2", null, "Any one of these would start it now"),
    h(
      "ul",
      null,
      changes.map((change) => h("li", null, h("code", null, line(change)))),
    ),
    tableSection("What each node lacks", waitColumns, wait?.nodes ?? []),
  );
}

const waitColumns: readonly Column<NodeWait>[] = [
  { title: "Node", of: ({ node }) => linkTo("node", node) },
  { title: "It lacks", of: ({ fits, reason }) => (fits ? "nothing" : withLinks(reason)), look: "reason" },
];

function factsView(job: Job): ComponentChild {
  return facts([
    ["Submitted", `${time(job.submittedAtMs)} by ${job.submittedBy}`],
    ["Started", time(job.startedAtMs)],
    ["Ended", time(job.endedAtMs)],
    ["Exit code", job.state === "failed" ? job.exitCode : ""],
    ["Priority", job.priority],
    ["Pool", linkTo("pool", job.pool)],
    ["Workspace", `${job.workspace}/${job.experiment}`],
    ["Task of", job.member && linkTo("job", job.member.arrayId, `array ${job.member.arrayId}`)],
    ["Trial of", job.trial && linkTo("sweep", job.trial.sweepId, `sweep ${job.trial.sweepId}`)],
    ["Parameters", job.trial && parametersOf(job.trial)],
    ["Evictions", job.evictions === 0 ? "" : `${job.evictions}, ${span(job.lostMs)} of work lost`],
  ]);
}

const partColumns: readonly Column<AttemptPart>[] = [
  { title: "Node", of: ({ node }) => linkTo("node", node) },
  { title: "GPUs", of: ({ gpus, gpuPart }) => gpuPart || gpus.length, look: "numeric" },
  { title: "Slots", of: ({ slots, exactSlots }) => exactSlots ?? slots, look: "numeric" },
  { title: "Commands", of: ({ commands }) => commands.join(", ") },
  { title: "State", of: ({ progress, activity }) => `${progress} ${activity}`, look: "reason" },
];

/** The nodes of the newest attempt, and why earlier ones ended. */
function partsView({ attempts }: Job): ComponentChild {
  const earlier = attempts
    .slice(0, -1)
    .map(({ number, outcome, reason }) =>
      h("li", { key: number }, `Attempt ${number} ${outcome}: `, withLinks(reason)),
    );
  return [
    tableSection("Nodes", partColumns, attempts.at(-1)?.parts ?? []),
    earlier.length > 0 && h("section", null, h("h2", null, "Earlier attempts"), h("ul", null, earlier)),
  ];
}

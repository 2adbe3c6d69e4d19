import { h, type ComponentChild } from "preact";
import type { Explanation__Output as Explanation } from "../proto/gen/gpumesh/v1/Explanation.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { JobSpec } from "../model/job/job.ts";
import type { ListPoolsReply__Output as PoolList } from "../proto/gen/gpumesh/v1/ListPoolsReply.ts";
import { formatJobFile } from "../model/job/to-job-file.ts";
import { actionButton } from "./actions.ts";
import { ArrayTasks } from "./array-tasks.ts";
import { call } from "./calls.ts";
import { chosenTab, tabBar, loading } from "./controls.ts";
import { jobActions } from "./job-actions.ts";
import { adviceView } from "./job-advice.ts";
import { attemptsView } from "./job-attempts.ts";
import { commandView, jobFacts } from "./job-facts.ts";
import { JobFiles } from "./job-files.ts";
import { JobLog } from "./job-log.ts";
import { JobMetrics } from "./job-metrics.ts";
import { stateMark } from "./job-table.ts";
import { updateButton } from "./job-update.ts";
import { JobUsage } from "./job-usage.ts";
import { withLinks } from "./links.ts";
import { count, hasEnded, jobNumber, span } from "./words.ts";
import { componentsView } from "./job-components.ts";

interface Panel {
  readOn?(job: Job): Promise<void>;
  view(job: Job): ComponentChild;
}

interface Tab {
  readonly title: string;
  readonly isFor: (job: Job) => boolean;
  readonly panel: Panel;
}

/** One job: its state, command and facts, and tabs. Only the open tab is read. */
export class JobPage {
  readonly #id: number;
  readonly #changed: () => void;
  readonly #tabs: readonly Tab[];
  readonly #loaded = new Set<Panel>();
  #job: Job | null = null;

  /** @param changed is called when there is something new to show */
  constructor(id: number, changed: () => void) {
    this.#id = id;
    this.#changed = changed;
    const why = replyPanel(
      () => call<Explanation>("ExplainJob", { jobId: id }),
      (reply) => adviceView(reply, changed),
    );
    this.#tabs = [
      { title: "Tasks", isFor: ({ array }) => array !== null, panel: new ArrayTasks() },
      { title: "Why it waits", isFor: ({ state }) => state === "queued", panel: why },
      { title: "Log", isFor: wasPlaced, panel: new JobLog(changed) },
      { title: "Metrics", isFor: wasPlaced, panel: new JobMetrics() },
      { title: "GPUs", isFor: wasPlaced, panel: new JobUsage() },
      { title: "Files", isFor: wasPlaced, panel: new JobFiles(id, changed) },
      { title: "Attempts", isFor: wasPlaced, panel: { view: attemptsView } },
      {
        title: "Spec",
        isFor: ({ component }) => !component,
        panel: replyPanel(() => call<PoolList>("ListPools"), specView),
      },
    ];
  }

  get title(): string {
    return `Job ${this.#job?.component?.label ?? this.#id}`;
  }

  get isFlowing(): boolean {
    return this.#job?.attempts.at(-1)?.outcome === "";
  }

  async readOn(): Promise<void> {
    this.#job = await call<Job>("GetJob", { jobId: this.#id });
    const panel = chosenTab(this.#tabsFor(this.#job))?.panel;
    try {
      await panel?.readOn?.(this.#job);
    } finally {
      // Also if a node does not answer: the menus lead to other tasks and attempts.
      if (panel !== undefined) this.#loaded.add(panel);
    }
  }

  view(): ComponentChild {
    const job = this.#job;
    if (job === null) return loading();
    const tabs = this.#tabsFor(job);
    const tab = chosenTab(tabs);
    const buttons = jobActions(job).map((action) => actionButton(action, this.#changed));
    return h(
      "div",
      { class: "job" },
      h(
        "div",
        { class: "title-bar" },
        h(
          "h1",
          { tabIndex: -1 },
          h("span", { class: "quiet" }, jobNumber(job)),
          ` ${job.name} `,
          stateMark(job),
        ),
        h(
          "div",
          { class: "job-tools" },
          !hasEnded(job) && !job.component && updateButton(job, this.#changed),
          buttons,
        ),
      ),
      h(
        "div",
        null,
        h("p", { class: "job-reason", "data-state": job.state }, reasonView(job)),
        job.components.length > 0 ? componentsView(job) : commandView(job),
        tab && [
          tabBar(tabs),
          h("div", { key: tab.title }, this.#loaded.has(tab.panel) ? tab.panel.view(job) : loading()),
        ],
      ),
      h("section", { class: "job-facts", "aria-label": "Details" }, jobFacts(job)),
    );
  }

  #tabsFor(job: Job): readonly Tab[] {
    return job.removedAtMs > 0 ? [] : this.#tabs.filter(({ isFor }) => isFor(job));
  }
}

function wasPlaced({ array, attempts }: Job): boolean {
  return array === null && attempts.length > 0;
}

function replyPanel<Reply>(
  ask: () => Promise<Reply>,
  show: (reply: Reply, job: Job) => ComponentChild,
): Panel {
  let reply: Reply | undefined;
  return {
    async readOn() {
      reply = await ask();
    },
    view: (job) => reply !== undefined && show(reply, job),
  };
}

function reasonView(job: Job): ComponentChild {
  const activity = job.attempts.at(-1)?.parts.find((part) => part.activity !== "")?.activity;
  return withLinks([describeRun(job), shortReason(job), activity].filter(Boolean).join("; "));
}

/** Without the nodes that the first tab lists. */
function shortReason({ reason, wait }: Job): string {
  return wait === null
    ? reason
    : reason.replace(
        /(?<= fits? now)(?:[:;] [\w.-]+(?:, [\w.-]+)*(?: and \d+ more)?: [^;]*)+(?:; and \d+ more)?/,
        "",
      );
}

function describeRun(job: Job): string {
  const { state, array, attempts, startedAtMs, endedAtMs, pause } = job;
  if (array !== null || startedAtMs === 0 || pause) return "";
  if (state === "succeeded") return `Ran for ${span(endedAtMs - startedAtMs)}`;
  if (state !== "running") return "";
  const parts = attempts.at(-1)?.parts ?? [];
  const own = parts.flatMap((part) => (part.gpuPart === "" ? part.gpus : [])).length;
  const gpus = job.components.length > 0 ? (job.gpus ?? 0) : own;
  return `Running for ${span(Date.now() - startedAtMs)} on ${gpus === 0 ? count(job.nodeCount, "node") : count(gpus, "GPU")}`;
}

function specView({ pools }: PoolList, { specJson, heldBy, array: tasks }: Job): ComponentChild {
  // The submit has taken `hold` out of the spec.
  const spec: JobSpec = { ...(JSON.parse(specJson) as JobSpec), ...(heldBy && { hold: true }) };
  const { defaultsJson = "{}" } = pools.find(({ name }) => name === spec.pool) ?? {};
  const poolDefaults = JSON.parse(defaultsJson) as Record<string, unknown>;
  const array = tasks?.atOnce ? `${tasks.indexes}%${tasks.atOnce}` : tasks?.indexes;
  return [
    h("p", { class: "quiet" }, "The job as a job file, for gpumesh job submit."),
    h("pre", { class: "job-spec" }, formatJobFile(spec, { array, poolDefaults })),
  ];
}

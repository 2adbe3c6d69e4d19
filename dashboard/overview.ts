import { h, type ComponentChild } from "preact";
import type { GetUsageReply__Output as Usage } from "../proto/gen/gpumesh/v1/GetUsageReply.ts";
import type { ListNodesReply__Output as NodePage } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Mesh__Output as Mesh } from "../proto/gen/gpumesh/v1/Mesh.ts";
import type { ListSweepsReply__Output as SweepList } from "../proto/gen/gpumesh/v1/ListSweepsReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { Sweep__Output as Sweep } from "../proto/gen/gpumesh/v1/Sweep.ts";
import { call } from "./calls.ts";
import { jobTable, type JobList } from "./job-table.ts";
import { linkTo } from "./links.ts";
import { gpuLegend, nodeList, byName } from "./node-list.ts";
import { progressOf } from "./sweep-page.ts";
import { tableSection, type Column } from "./table.ts";

const JOBS_MAX = 50;
const SWEEPS_MAX = 10;
const USERS_MAX = 20;
const WEEK_MS = 7 * 86_400_000;
/** Adding up the use takes all jobs. */
const USAGE_EVERY_MS = 60_000;

/** The GPUs, what runs and what waits, and who has used the mesh. Of a large mesh it shows the nodes of one reply. */
export class Overview {
  readonly title = "Overview";
  #mesh: Mesh | null = null;
  #nodes: readonly Node[] = [];
  #usage: Usage["lines"] = [];
  #usageAtMs = -Infinity;
  #sweeps: readonly Sweep[] = [];
  #lists: readonly (readonly [title: string, list: JobList])[] = [];

  async readOn(): Promise<void> {
    const jobs = (states: readonly string[]): Promise<JobList> =>
      call("ListJobs", { states, limit: JOBS_MAX });
    const [mesh, { nodes }, { sweeps }, running, waiting, ended] = await Promise.all([
      call<Mesh>("GetMesh"),
      call<NodePage>("ListNodes"),
      call<SweepList>("ListSweeps", { limit: SWEEPS_MAX }),
      jobs(["starting", "running", "terminating"]),
      jobs(["queued"]),
      jobs(["succeeded", "failed", "cancelled"]),
      this.#readUsage(),
    ]);
    this.#mesh = mesh;
    this.#nodes = byName(nodes);
    this.#sweeps = sweeps;
    this.#lists = [
      ["Running", running],
      ["Waiting", waiting],
      ["Ended", ended],
    ];
  }

  async #readUsage(): Promise<void> {
    if (performance.now() - this.#usageAtMs < USAGE_EVERY_MS) return;
    const { lines } = await call<Usage>("GetUsage", { by: ["user"], sinceMs: Date.now() - WEEK_MS });
    this.#usage = lines
      .toSorted((a, b) => b.gpuHours - a.gpuHours || b.slotHours - a.slotHours)
      .slice(0, USERS_MAX);
    this.#usageAtMs = performance.now();
  }

  view(): ComponentChild {
    if (this.#mesh === null) return h("p", { class: "quiet" }, "Asking the mesh …");
    const { gpus, gpusUsed, slots, slotsUsed, exactSlotsUsed } = this.#mesh;
    const use =
      gpus > 0
        ? `${gpusUsed} of ${gpus} GPUs in use`
        : `${exactSlotsUsed ?? slotsUsed} of ${slots} slots in use`;
    const [running, waiting, ended] = this.#lists.map(([title, list]) => jobTable(title, list, Date.now()));
    const all = Object.values(this.#mesh.nodesByState).reduce((sum, some) => sum + some, 0);
    const states = Object.entries(this.#mesh.nodesByState).map(([state, some]) => `${some} ${state}`);
    const rest = `These are the first ${this.#nodes.length} of ${all} nodes (${states.join(", ")}). A pool's page has all of its nodes.`;
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, use),
      [...Map.groupBy(this.#nodes, ({ pool }) => pool)].map(([pool, nodes]) => [
        h("h2", null, "Pool ", linkTo("pool", pool)),
        nodeList(nodes),
      ]),
      all > this.#nodes.length && h("p", null, rest),
      gpus > 0 && gpuLegend,
      running,
      waiting,
      tableSection("Newest sweeps", sweepColumns, this.#sweeps),
      ended,
      tableSection("Use in the last 7 days", usageColumns, this.#usage),
    );
  }
}

const sweepColumns: readonly Column<Sweep>[] = [
  { title: "Sweep", of: ({ id }) => linkTo("sweep", id) },
  { title: "Name", of: ({ name }) => name, look: "name" },
  { title: "User", of: ({ submittedBy }) => submittedBy },
  { title: "Trials", of: progressOf, look: "reason" },
];

const usageColumns: readonly Column<Usage["lines"][number]>[] = [
  { title: "User", of: ({ by }) => by[0] },
  { title: "Jobs", of: ({ jobs }) => jobs, look: "numeric" },
  { title: "GPU hours", of: ({ gpuHours }) => gpuHours.toFixed(1), look: "numeric" },
  { title: "Slot hours", of: ({ slotHours }) => slotHours.toFixed(1), look: "numeric" },
];

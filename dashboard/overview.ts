import { h, type ComponentChild } from "preact";
import type { Mesh__Output as Mesh } from "../proto/gen/gpumesh/v1/Mesh.ts";
import type { ListSweepsReply__Output as SweepList } from "../proto/gen/gpumesh/v1/ListSweepsReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { Sweep__Output as Sweep } from "../proto/gen/gpumesh/v1/Sweep.ts";
import { call } from "./calls.ts";
import { jobTable, type JobList } from "./job-table.ts";
import { linkTo } from "./links.ts";
import { gpuLegend, nodeList, readNodes } from "./node-list.ts";
import { progressOf } from "./sweep-page.ts";
import { tableSection, type Column } from "./table.ts";

const jobsMax = 50;
const sweepsMax = 10;

/** Every GPU, what runs and what waits. */
export class Overview {
  readonly title = "Overview";
  #mesh: Mesh | null = null;
  #nodes: readonly Node[] = [];
  #sweeps: readonly Sweep[] = [];
  #lists: readonly (readonly [title: string, list: JobList])[] = [];

  async readOn(): Promise<void> {
    const jobs = (states: readonly string[]): Promise<JobList> =>
      call("ListJobs", { states, limit: jobsMax });
    const [mesh, nodes, { sweeps }, running, waiting, ended] = await Promise.all([
      call<Mesh>("GetMesh"),
      readNodes(),
      call<SweepList>("ListSweeps", { limit: sweepsMax }),
      jobs(["starting", "running", "terminating"]),
      jobs(["queued"]),
      jobs(["succeeded", "failed", "cancelled"]),
    ]);
    this.#mesh = mesh;
    this.#nodes = nodes;
    this.#sweeps = sweeps;
    this.#lists = [
      ["Running", running],
      ["Waiting", waiting],
      ["Ended", ended],
    ];
  }

  view(): ComponentChild {
    if (this.#mesh === null) return h("p", { class: "quiet" }, "Asking the mesh …");
    const { gpus, gpusUsed, slots, slotsUsed, exactSlotsUsed } = this.#mesh;
    const use =
      gpus > 0
        ? `${gpusUsed} of ${gpus} GPUs in use`
        : `${exactSlotsUsed ?? slotsUsed} of ${slots} slots in use`;
    const [running, waiting, ended] = this.#lists.map(([title, list]) => jobTable(title, list, Date.now()));
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, use),
      [...Map.groupBy(this.#nodes, ({ pool }) => pool)].map(([pool, nodes]) => [
        h("h2", null, "Pool ", linkTo("pool", pool)),
        nodeList(nodes),
      ]),
      gpus > 0 && gpuLegend,
      running,
      waiting,
      tableSection("Newest sweeps", sweepColumns, this.#sweeps),
      ended,
    );
  }
}

const sweepColumns: readonly Column<Sweep>[] = [
  { title: "Sweep", of: ({ id }) => linkTo("sweep", id) },
  { title: "Name", of: ({ name }) => name, look: "name" },
  { title: "User", of: ({ submittedBy }) => submittedBy },
  { title: "Trials", of: progressOf, look: "reason" },
];

import { h, type ComponentChild } from "preact";
import type { ListNodesReply__Output as NodePage } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Mesh__Output as Mesh } from "../proto/gen/gpumesh/v1/Mesh.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { SearchJobsReply__Output as Found } from "../proto/gen/gpumesh/v1/SearchJobsReply.ts";
import { describeNodeCounts } from "../model/text/node-counts.ts";
import { call } from "./calls.ts";
import { loading } from "./controls.ts";
import { titleBar } from "./choice.ts";
import { jobColumns } from "./job-table.ts";
import { linkTo, withLinks, userLink } from "./links.ts";
import { byName } from "./node-list.ts";
import { table, tableSection, type Column } from "./table.ts";
import type { IdleJob__Output as IdleJob } from "../proto/gen/gpumesh/v1/IdleJob.ts";
import type { ListFindingsReply__Output as ListFindingsReply } from "../proto/gen/gpumesh/v1/ListFindingsReply.ts";
import { ago, meter, tiles } from "./amounts.ts";
import { GpuMap } from "./gpu-map.ts";
import { GpuTimeline } from "./gpu-timeline.ts";

const JOBS_MAX = 10;
const IDLE_HOLDERS_MAX = 10;
const FINDINGS_OPEN_MAX = 4;

/** The GPUs, the problems and the queue. Of a large mesh it shows the nodes of one reply. */
export class Overview {
  readonly title = "Overview";
  #mesh: Mesh | null = null;
  #nodes: readonly Node[] = [];
  #findings: ListFindingsReply | null = null;
  #queue: Found | null = null;
  readonly #map: GpuMap;
  readonly #timeline: GpuTimeline;

  constructor(changed: () => void) {
    this.#map = new GpuMap(changed);
    this.#timeline = new GpuTimeline(changed);
  }

  async readOn(draw: () => void): Promise<void> {
    const [mesh, { nodes }, findings] = await Promise.all([
      call<Mesh>("GetMesh"),
      call<NodePage>("ListNodes"),
      call<ListFindingsReply>("ListFindings"),
    ]);
    this.#mesh = mesh;
    this.#nodes = byName(nodes);
    this.#findings = findings;
    // The rest is below the map, and the queue costs a pass over all jobs.
    draw();
    [this.#queue] = await Promise.all([
      call<Found>("SearchJobs", { states: ["queued"], limit: JOBS_MAX }),
      this.#timeline.readOn(this.#nodes),
    ]);
  }

  view(): ComponentChild {
    if (this.#mesh === null) return loading();
    const { gpus, gpusUsed, slots, slotsUsed, exactSlotsUsed } = this.#mesh;
    const use =
      gpus > 0
        ? `${gpusUsed} of ${gpus} GPUs in use`
        : `${exactSlotsUsed ?? slotsUsed} of ${slots} slots in use`;
    const all = Object.values(this.#mesh.nodesByState).reduce((sum, some) => sum + some, 0);
    const rest = `These are the first ${this.#nodes.length} of ${all} nodes. A pool's page has all of its nodes.`;
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, use),
      summary(this.#mesh, all),
      this.#findings !== null && attention(this.#findings),
      tableSection(
        "Jobs with idle GPUs",
        idleColumns,
        this.#mesh.gpuActivity?.idleHolders.slice(0, IDLE_HOLDERS_MAX) ?? [],
      ),
      this.#map.view(this.#nodes),
      all > this.#nodes.length && h("p", { class: "quiet" }, rest),
      this.#queue !== null && queueView(this.#queue, this.#mesh),
      this.#timeline.view(),
    );
  }
}

/** The mesh counts each task and trial. The list has one row for an array or sweep, which may be running already. */
function queueView({ jobs, total }: Found, { jobsByState: { queued = 0 } }: Mesh): ComponentChild {
  const columns = jobColumns.filter(({ title }) => title !== "State" && title !== "Run time");
  return (
    total + queued > 0 && [
      titleBar(
        h("h2", null, "Waiting"),
        queued > total && h("a", { href: "#/jobs" }, `${queued} including tasks and trials`),
        total > jobs.length && stateLink("queued", `Show all ${total}`),
      ),
      total > 0 && h("div", { class: "list" }, table(columns, jobs, { keyOf: ({ id }) => id })),
    ]
  );
}

function stateLink(state: string, text: string): ComponentChild {
  return h("a", { href: `#/jobs?state=${state}` }, text);
}

const idleColumns: readonly Column<IdleJob>[] = [
  { title: "Job", of: ({ jobId }) => linkTo("job", jobId) },
  { title: "Name", of: ({ name }) => name, look: "name" },
  { title: "User", of: ({ user }) => userLink(user) },
  { title: "Idle GPUs", of: ({ gpus }) => gpus, look: "numeric" },
  { title: "Since", of: ({ sinceMs }) => ago(sinceMs), look: "fact" },
];

function summary(mesh: Mesh, nodes: number): ComponentChild {
  const { gpus, gpusUsed, gpuActivity, jobsByState } = mesh;
  const { computing = 0, idle = 0 } = gpuActivity ?? {};
  const { queued = 0, running = 0, failed = 0 } = jobsByState;
  return tiles([
    gpus > 0 && ["GPUs allocated", gpusUsed, meter(gpusUsed, gpus, `of ${gpus}`)],
    computing + idle > 0 && ["GPUs computing", computing, meter(computing, gpus, `${idle} idle`)],
    [
      "Jobs waiting",
      queued,
      [stateLink("running", `${running} running`), failed > 0 && [", ", stateLink("failed", "see failures")]],
    ],
    ["Nodes", nodes, describeNodeCounts(mesh)],
  ]);
}

/** Notes ask for no action, and are left to `gpumesh doctor`. */
function attention({ findings, more }: ListFindingsReply): ComponentChild {
  const items = findings
    .filter(({ grade }) => grade !== "note")
    .map(({ grade, what, why, cure }) =>
      h(
        "p",
        { class: `finding ${grade}`, title: `So ${why}.` },
        h("b", null, grade),
        " ",
        withLinks(what),

        h("code", null, cure),
      ),
    );
  const folded = items.slice(FINDINGS_OPEN_MAX);
  return (
    items.length > 0 && [
      h("h2", null, "Needs attention"),
      items.slice(0, FINDINGS_OPEN_MAX),
      folded.length > 0 &&
        h(
          "details",
          null,
          h("summary", null, `${folded.length} more`),
          folded,
          more > 0 && `For ${more} others: gpumesh doctor`,
        ),
    ]
  );
}

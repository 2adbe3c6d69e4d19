import { h, type ComponentChild } from "preact";
import type { Gpu__Output as Gpu } from "../proto/gen/gpumesh/v1/Gpu.ts";
import type { HeldShare__Output as HeldShare } from "../proto/gen/gpumesh/v1/HeldShare.ts";
import type { Interface__Output as Interface } from "../proto/gen/gpumesh/v1/Interface.ts";
import type { ListNodesReply__Output as NodePageReply } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { ListEventsReply__Output as EventList } from "../proto/gen/gpumesh/v1/ListEventsReply.ts";
import { describeGpuState, describeLinkState } from "../model/text/device-state.ts";
import { EVENT_COLUMNS } from "./events-page.ts";
import { call, Refusal } from "./calls.ts";
import { loading } from "./controls.ts";
import { nodeDrainButtons } from "./drain-buttons.ts";
import { stateMark } from "./job-table.ts";
import { linkTo, withLinks, userLink } from "./links.ts";
import { facts, tableSection, type Column } from "./table.ts";
import { count, memory, span, time } from "./words.ts";
import { ago, meter } from "./amounts.ts";
import { GpuTimeline } from "./gpu-timeline.ts";
import { titleBar } from "./choice.ts";

const EVENTS_MAX = 20;

/** One machine: its GPUs and how they are linked, its jobs, and what users have said about it. */
export class NodePage {
  readonly title: string;
  readonly #name: string;
  readonly #changed: () => void;
  readonly #timeline: GpuTimeline;
  #node: Node | null = null;
  #events: EventList["events"] = [];

  constructor(name: string, changed: () => void) {
    this.title = name;
    this.#name = name;
    this.#changed = changed;
    this.#timeline = new GpuTimeline(changed);
  }

  async readOn(): Promise<void> {
    const { nodes } = await call<NodePageReply>("ListNodes", { name: this.#name });
    const node = nodes.find(({ name }) => name === this.#name) ?? null;
    this.#node = node;
    if (node === null) throw new Refusal({ code: "not_found", message: `there is no node ${this.#name}` });
    const [{ events }] = await Promise.all([
      call<EventList>("ListEvents", { node: node.name, kind: "node.", limit: EVENTS_MAX }),
      this.#timeline.readOn([node]),
    ]);
    this.#events = events.toReversed();
  }

  view(): ComponentChild {
    const node = this.#node;
    if (node === null) return loading();
    return h(
      "div",
      null,
      titleBar(
        h("h1", { tabIndex: -1 }, node.name, " ", stateMark(node)),
        nodeDrainButtons(node, this.#changed),
      ),
      h("p", { class: "lead" }, withLinks((node.displayReason ?? node.reason) || useOf(node))),
      factsView(node),
      filledSection("GPUs", gpuColumns(node), node.gpus),
      this.#timeline.view(),
      filledSection("Jobs", jobColumns, node.shares),
      tableSection("RDMA ports", [...rdmaColumns, linkColumn(node)], node.rdmaPorts),
      filledSection("Network", [...networkColumns, linkColumn(node)], node.interfaces),
      filledSection("Events", eventColumns, this.#events),
    );
  }
}

/** Leaves out the columns that are empty in every row. */
function filledSection<Item>(
  title: string,
  columns: readonly Column<Item>[],
  items: readonly Item[],
): ComponentChild {
  const filled = columns.filter(({ of }) => items.map(of).some((cell) => cell !== "" && cell !== false));
  return tableSection(title, filled, items);
}

function useOf({ gpus, slots, slotsUsed, exactSlotsUsed, shares }: Node): string {
  if (shares.length === 0) return "It is free.";
  const used = gpus.filter(({ jobIds }) => jobIds.length > 0).length;
  const part =
    gpus.length > 0 ? `${used} of ${gpus.length} GPUs` : `${exactSlotsUsed ?? slotsUsed} of ${slots} slots`;
  return `${count(shares.length, "job")} on ${part}.`;
}

function factsView(node: Node): ComponentChild {
  const { memoryMib, memoryForJobsMib, memoryUsedMib, raftRole, leader, silentMs, drain, cleared } = node;
  return facts([
    ["Pool", linkTo("pool", node.pool)],
    ["Address", node.address],
    ["CPUs", node.cpus],
    ["Slots", `${node.exactSlotsUsed ?? node.slotsUsed} of ${node.slots} used`],
    ["Memory", memory(memoryMib)],
    ["Memory for jobs", `${memory(memoryUsedMib) || "none"} of ${memory(memoryForJobsMib)} reserved`],
    ["Role", leader ? "leader" : raftRole],
    ["Machine", node.spot ? "spot" : "dedicated"],
    ["Last heard", silentMs < 1_000 ? "" : `${span(silentMs)} ago`],
    ["Drained", drain && [ago(drain.sinceMs), ` by ${drain.by}`, drain.reason && `: ${drain.reason}`]],
    ["Cleared", cleared && [ago(cleared.atMs), ` by ${cleared.by}: ${cleared.reason}`]],
    ["Labels", node.labels.join(", ")],
    ["GPU driver", node.driver],
    ["gpumesh", node.version],
  ]);
}

function gpuColumns({ shares }: Node): readonly Column<Gpu>[] {
  const holders = ({ jobIds, reading }: Gpu): ComponentChild =>
    shares
      .filter(({ jobId }) => jobIds.includes(jobId))
      .map(({ jobId, label, user }) =>
        h(
          "div",
          null,
          linkTo("job", jobId, label),
          " ",
          user,
          reading?.idleMs ? h("small", { class: "quiet" }, ` idle for ${span(reading.idleMs)}`) : null,
        ),
      );
  return [
    { title: "GPU", of: ({ index }) => index, look: "numeric" },
    { title: "Model", of: ({ name }) => name },
    { title: "Job", of: holders },
    {
      title: "Utilization",
      of: ({ reading }) => gauge(reading?.utilizationPercent, "%", 100),
      look: "numeric",
    },
    { title: "Memory", of: gpuMemory, look: "numeric" },
    {
      title: "Power",
      of: ({ reading }) => gauge(reading?.powerWatts, " W", reading?.powerLimitWatts),
      look: "numeric",
    },
    { title: "Temp.", of: ({ reading }) => gauge(reading?.temperatureCelsius, " °C"), look: "numeric" },
    { title: "ECC errors", of: ({ reading }) => gauge(reading?.uncorrectableErrors, ""), look: "numeric" },
    { title: "Topology", of: ({ nearest }) => nearest.join(", "), look: "numeric" },
    { title: "Health", of: healthOf, look: "name" },
  ];
}

function gauge(value: number | undefined, unit: string, limit?: number): ComponentChild {
  if (value === undefined) return "";
  const text = `${Math.round(value)}${unit}`;
  return limit === undefined ? text : meter(value, limit, text);
}

function gpuMemory({ memoryMib, reading }: Gpu): ComponentChild {
  const used = reading?.memoryUsedMib;
  if (used === undefined || memoryMib === 0) return memory(memoryMib);
  return meter(used, memoryMib, `${(used / 1_024).toFixed(1)} of ${memory(memoryMib)}`);
}

function healthOf(gpu: Gpu): ComponentChild {
  const { reasons, sickSinceMs, reading } = gpu;
  const state = describeGpuState(gpu);
  const since = sickSinceMs === 0 ? "" : `since ${time(sickSinceMs)}: `;
  return [stateMark({ state }), since, [...reasons, ...(reading?.slowdowns ?? [])].join("; ")];
}

const jobColumns: readonly Column<HeldShare>[] = [
  { title: "Job", of: ({ jobId, label }) => linkTo("job", jobId, label) },
  { title: "Name", of: ({ name }) => name, look: "name" },
  { title: "User", of: ({ user }) => userLink(user) },
  { title: "GPUs", of: ({ gpus, gpuPart }) => gpuPart || gpus, look: "numeric" },
  { title: "Slots", of: ({ slots, exactSlots }) => exactSlots ?? slots, look: "numeric" },
  { title: "Memory", of: ({ memoryMib }) => memory(memoryMib), look: "numeric" },
  { title: "Started", of: ({ startedAtMs }) => ago(startedAtMs), look: "numeric" },
  { title: "Ends by", of: ({ untilMs }) => ago(untilMs), look: "numeric" },
  { title: "State", of: stateMark },
];

function linkColumn(node: Node): Column<{ readonly up: boolean }> {
  return { title: "State", of: (link) => stateMark({ state: describeLinkState(node, link) }) };
}

const rdmaColumns: readonly Column<Node["rdmaPorts"][number]>[] = [
  { title: "Port", of: ({ name }) => name },
  { title: "Kind", of: ({ kind }) => kind },
  { title: "Rate", of: ({ up, rateGbps }) => up && rateGbps > 0 && `${rateGbps} Gbit/s`, look: "numeric" },
];

const networkColumns: readonly Column<Interface>[] = [
  { title: "Interface", of: ({ name }) => name },
  { title: "Address", of: ({ address }) => address },
  { title: "Subnet", of: ({ cidr }) => cidr },
  {
    title: "Speed",
    of: ({ speedMbps }) => (speedMbps > 0 ? `${speedMbps / 1_000} Gbit/s` : ""),
    look: "numeric",
  },
];

const eventColumns = EVENT_COLUMNS.filter(({ title }) => title !== "User" && title !== "Nodes");

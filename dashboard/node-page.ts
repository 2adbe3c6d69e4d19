import { h, type ComponentChild } from "preact";
import type { Gpu__Output as Gpu } from "../proto/gen/gpumesh/v1/Gpu.ts";
import type { HeldShare__Output as HeldShare } from "../proto/gen/gpumesh/v1/HeldShare.ts";
import type { Interface__Output as Interface } from "../proto/gen/gpumesh/v1/Interface.ts";
import type { ListNodesReply__Output as NodePageReply } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { actionButton, type Action } from "./actions.ts";
import { call, Refusal } from "./calls.ts";
import { stateMark } from "./job-table.ts";
import { linksTo, linkTo, withLinks } from "./links.ts";
import { facts, tableSection, type Column } from "./table.ts";
import { count, memory, span, time } from "./words.ts";

/** One machine: its GPUs and how they are linked, its jobs, and what users have said about it. */
export class NodePage {
  readonly title: string;
  readonly #name: string;
  readonly #changed: () => void;
  #node: Node | null = null;

  constructor(name: string, changed: () => void) {
    this.title = name;
    this.#name = name;
    this.#changed = changed;
  }

  async readOn(): Promise<void> {
    const { nodes } = await call<NodePageReply>("ListNodes", { name: this.#name });
    const node = nodes.find(({ name }) => name === this.#name);
    if (node === undefined)
      throw new Refusal({ code: "not_found", message: `there is no node ${this.#name}` });
    this.#node = node;
  }

  view(): ComponentChild {
    const node = this.#node;
    if (node === null) return h("p", { class: "quiet" }, "Asking the mesh …");
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, node.name, " ", stateMark(node)),
      h("p", { class: "lead" }, withLinks(node.reason || useOf(node))),
      actionButton(node.drain === null ? drain(node) : resume(node), this.#changed),
      factsView(node),
      tableSection("GPUs", gpuColumns, node.gpus),
      tableSection("Jobs", jobColumns, node.shares),
      tableSection("Network", networkColumns, node.interfaces),
      tableSection("Events", eventColumns, eventsOf(node)),
    );
  }
}

function useOf({ gpus, slots, slotsUsed, exactSlotsUsed, shares }: Node): string {
  if (shares.length === 0) return "It is free.";
  const used = gpus.filter(({ jobIds }) => jobIds.length > 0).length;
  const part =
    gpus.length > 0 ? `${used} of ${gpus.length} GPUs` : `${exactSlotsUsed ?? slotsUsed} of ${slots} slots`;
  return `${count(shares.length, "job")} on ${part}.`;
}

function drain({ name }: Node): Action {
  const question = `Drain ${name}? Its jobs finish, and it takes no new ones. You can give a reason:`;
  const request = (): object | null => {
    const reason = prompt(question);
    return reason === null ? null : { nodes: [name], reason };
  };
  return { title: "Drain", needs: "operator", call: "DrainNodes", request };
}

function resume({ name }: Node): Action {
  const request = (): object => ({ nodes: [name] });
  return { title: "Let it take jobs again", needs: "operator", call: "ResumeNodes", request };
}

function factsView(node: Node): ComponentChild {
  const { memoryMib, memoryForJobsMib, memoryUsedMib, raftRole, leader, silentMs } = node;
  return facts([
    ["Pool", linkTo("pool", node.pool)],
    ["Address", node.address],
    ["CPUs", node.cpus],
    ["Slots", `${node.exactSlotsUsed ?? node.slotsUsed} of ${node.slots} used`],
    ["Memory", memory(memoryMib)],
    ["Memory for jobs", `${memory(memoryUsedMib) || "none"} of ${memory(memoryForJobsMib)} reserved`],
    ["Part in the mesh", leader ? "leader" : raftRole],
    ["Machine", node.spot ? "spot" : "dedicated"],
    ["Last heard", silentMs < 1_000 ? "" : `${span(silentMs)} ago`],
    ["Labels", node.labels.join(", ")],
    ["GPU driver", node.driver],
    ["gpumesh", node.version],
  ]);
}

const gpuColumns: readonly Column<Gpu>[] = [
  { title: "GPU", of: ({ index }) => index, look: "numeric" },
  { title: "Model", of: ({ name }) => name, look: "name" },
  { title: "Memory", of: ({ memoryMib }) => memory(memoryMib), look: "numeric" },
  { title: "Topology", of: ({ nearest }) => nearest.join(", "), look: "numeric" },
  { title: "Job", of: ({ jobIds }) => linksTo("job", jobIds), look: "numeric" },
  { title: "Health", of: healthOf, look: "reason" },
];

function healthOf({ healthy, withheld, reasons, sickSinceMs }: Gpu): ComponentChild {
  const state = healthy ? withheld || "healthy" : "unhealthy";
  const since = sickSinceMs === 0 ? "" : `since ${time(sickSinceMs)}: `;
  return [stateMark({ state }), since, reasons.join("; ")];
}

const jobColumns: readonly Column<HeldShare>[] = [
  { title: "Job", of: ({ jobId }) => linkTo("job", jobId) },
  { title: "Name", of: ({ name }) => name, look: "name" },
  { title: "GPUs", of: ({ gpus, gpuPart }) => gpuPart || gpus, look: "numeric" },
  { title: "Slots", of: ({ slots, exactSlots }) => exactSlots ?? slots, look: "numeric" },
  { title: "Memory", of: ({ memoryMib }) => memory(memoryMib), look: "numeric" },
  { title: "Started", of: ({ startedAtMs }) => time(startedAtMs), look: "numeric" },
  { title: "Ends by", of: ({ untilMs }) => time(untilMs), look: "numeric" },
  { title: "State", of: stateMark },
];

const networkColumns: readonly Column<Interface>[] = [
  { title: "Interface", of: ({ name }) => name },
  { title: "Address", of: ({ address, cidr }) => cidr || address },
  {
    title: "Speed",
    of: ({ speedMbps }) => (speedMbps > 0 ? `${speedMbps / 1_000} Gbit/s` : ""),
    look: "numeric",
  },
  { title: "State", of: ({ up }) => stateMark({ state: up ? "up" : "down" }) },
];

interface Event {
  readonly atMs: number;
  readonly what: string;
  readonly by: string;
  readonly reason: string;
}

const eventColumns: readonly Column<Event>[] = [
  { title: "Time", of: ({ atMs }) => time(atMs) },
  { title: "What", of: ({ what }) => what },
  { title: "By", of: ({ by }) => by },
  { title: "Reason", of: ({ reason }) => reason, look: "reason" },
];

/** What is known of the node's past, the newest first. */
function eventsOf({ state, sinceMs, drain, reservation, cleared }: Node): readonly Event[] {
  const events = [
    { atMs: sinceMs, what: `became ${state}`, by: "", reason: "" },
    drain !== null && { ...drain, atMs: drain.sinceMs, what: "drained" },
    reservation !== null && {
      ...reservation,
      atMs: reservation.fromMs,
      what: `reserved for ${reservation.forWhom.join(", ")} until ${time(reservation.untilMs)}`,
    },
    cleared !== null && { ...cleared, what: "checked" },
  ];
  return events
    .filter((event) => event !== false)
    .filter(({ atMs }) => atMs > 0)
    .toSorted((a, b) => b.atMs - a.atMs);
}

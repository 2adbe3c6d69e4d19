import { defined } from "../../model/defined.ts";
import { planFor } from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import {
  describeFailures,
  describeLack,
  describeListFailure,
  type PoolPlan,
} from "../../model/pool/pool-plan.ts";
import type { JobArray } from "../../model/job/job-array.ts";
import { activeAttempt, isTerminal, type JobSummary, type Part } from "../../model/job/job.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { conditionOf } from "../../model/node/node-condition.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { recordAt, type StateRecord } from "../records.ts";
import type { RecordKey, StateView } from "../state-view.ts";
import {
  eventOfFailedExport,
  eventOfJob,
  eventOfSave,
  eventsOfArray,
  eventsOfWarnings,
  type Happening,
} from "./job-events.ts";
import { NOTICE_FAULTS } from "../../model/node/notice.ts";
import type { JobExport } from "../../model/job/export.ts";
import { isSidecar } from "../../model/job/components.ts";
import { listRecords } from "../components.ts";

type Watched = JobSummary | JobArray | NodeRecord | Machine | PoolPlan | JobExport;

/** Tells what each command has brought about. For this it remembers the newest records that can still change. */
export class EventWatch {
  readonly #known = new Map<RecordKey, Watched>();
  /** The warnings that each job's active attempt has had, without their numbers. */
  readonly #warned = new Map<RecordKey, Set<string>>();
  /** The sidecars that the present command has changed, as they were before it. */
  readonly #formerSidecars = new Map<RecordKey, JobSummary | undefined>();

  /** Takes note of a record that is restored, without an event. All at once would stop a large state for too long. */
  restored(key: RecordKey, record: StateRecord): void {
    if (record.kind === "job" && !isTerminal(record.job.state)) this.#known.set(key, record.job);
    else if (record.kind === "array") this.#known.set(key, record.array);
    else if (record.kind === "export" && record.done.failures) this.#known.set(key, record.done);
    else if (record.kind === "node") this.#known.set(key, record.node);
    else if (record.kind === "machine") this.#known.set(key, record.machine);
    else if (record.kind === "plan") this.#known.set(key, record.plan);
  }

  /**
   * @param keys the records that the command has written or removed
   * @param command its index in the log, and its time
   */
  eventsOf(
    view: StateView,
    keys: Iterable<RecordKey>,
    command: { readonly index: number; readonly at: number },
  ): readonly MeshEvent[] {
    const events: MeshEvent[] = [];
    const warnings: (Happening | null)[] = [];
    const saves: (Happening | null)[] = [];
    this.#formerSidecars.clear();
    for (const key of keys) {
      warnings.push(...this.#warningsAt(view, key));
      saves.push(this.#saveAt(view, key));
      for (const happening of [this.#happeningAt(view, key, command.at) ?? []].flat()) {
        const owner =
          happening.kind.startsWith("pool.") && happening.pool !== undefined
            ? view.cloud.plans.get(happening.pool)?.workspace
            : undefined;
        const whose = owner === undefined ? {} : { workspace: owner };
        events.push({ id: `${command.index}.${events.length}`, at: command.at, ...happening, ...whose });
      }
    }
    // Warnings and saves come last, and a repeat keeps its place, so that ids are alike on older and on restarted voters.
    const firstPlace = events.length;
    for (const [nth, later] of [...warnings, ...saves].entries())
      if (later !== null)
        events.push({ id: `${command.index}.${firstPlace + nth}`, at: command.at, ...later });
    return events;
  }

  #saveAt(view: StateView, key: RecordKey): Happening | null {
    const record = key.startsWith("job/") ? recordAt(view, key) : null;
    if (record?.kind !== "job") return null;
    return eventOfSave(this.#known.get(key) as JobSummary | undefined, record.job);
  }

  /** Null stands for a repeat: each snapshot clears the problem that a node has reported, and the node reports it again. */
  #warningsAt(view: StateView, key: RecordKey): readonly (Happening | null)[] {
    const record = key.startsWith("job/") ? recordAt(view, key) : null;
    if (record?.kind !== "job") return [];
    const before = this.#known.get(key) as JobSummary | undefined;
    const warnings = eventsOfWarnings(view, before, record.job).map((warning) => {
      const warned = this.#warned.get(key) ?? new Set();
      const wording = warning.text.replaceAll(/\d+/g, "");
      if (warned.has(wording)) return null;
      this.#warned.set(key, warned.add(wording));
      return warning;
    });
    if (activeAttempt(record.job) === null) this.#warned.delete(key);
    return warnings;
  }

  #listSidecarParts(view: StateView, job: JobSummary): readonly Part[] {
    if (job.spec.component === undefined || isSidecar(job)) return [];
    return listRecords(view, job)
      .slice(1)
      .flatMap((sidecar) => {
        const key = `job/${sidecar.id}` as const;
        const before = this.#formerSidecars.get(key) ?? (this.#known.get(key) as JobSummary | undefined);
        return (activeAttempt(sidecar) ?? (before && activeAttempt(before)))?.parts ?? [];
      });
  }

  #happeningAt(view: StateView, key: RecordKey, at: number): Happening | readonly Happening[] | null {
    if (!/^(?:job|array|export|node|machine|plan)\//.test(key)) return null;
    const record = recordAt(view, key);
    const before = this.#known.get(key);
    switch (record?.kind) {
      case "job":
        if (isSidecar(record.job)) this.#formerSidecars.set(key, before as JobSummary | undefined);
        if ("endedAt" in record.job.state) {
          this.#known.delete(key);
          // It ended before, and is removed now.
          if (before === undefined && record.job.state.endedAt !== at) return null;
        } else this.#known.set(key, record.job);
        return eventOfJob(
          view,
          before as JobSummary | undefined,
          record.job,
          this.#listSidecarParts(view, record.job),
        );
      case "array":
        this.#known.set(key, record.array);
        return eventsOfArray(before as JobArray | undefined, record.array);
      case "export":
        if (record.done.failures) this.#known.set(key, record.done);
        else this.#known.delete(key);
        return before === undefined ? eventOfFailedExport(view, record.done) : null;
      case "node":
        this.#known.set(key, record.node);
        return eventOfNode(before as NodeRecord | undefined, record.node);
      case "machine":
        this.#known.set(key, record.machine);
        return eventOfMachine(view, record.machine, before as Machine | undefined, record.machine.state);
      case "plan":
        this.#known.set(key, record.plan);
        return eventOfPlan(before as PoolPlan | undefined, record.plan);
      default:
        this.#known.delete(key);
        if (before === undefined) return null;
        if (key.startsWith("node/")) {
          const { id } = before as NodeRecord;
          return { kind: "node.removed", nodes: [id], text: `node ${id} has left the mesh for good` };
        }
        if (!key.startsWith("machine/")) return null;
        return eventOfMachine(view, before as Machine, before as Machine, null);
    }
  }
}

function eventOfNode(before: NodeRecord | undefined, node: NodeRecord): Happening | null {
  const { state, reason } = conditionOf(node, false);
  const old = before === undefined ? null : conditionOf(before, false);
  if (old?.state === state && old.reason === reason) return null;
  const why = reason === "" ? "" : `: ${reason}`;
  const about = { nodes: [node.id], ...(node.facts === null ? {} : { pool: node.facts.pool }) };
  switch (state) {
    case "joining":
      return { kind: "node.joined", ...about, text: `node ${node.id} may join the mesh` };
    case "idle":
    case "busy":
      return { kind: "node.ready", ...about, text: `node ${node.id} takes jobs${why}` };
    default:
      return { kind: `node.${state}`, ...about, text: `node ${node.id} is ${state}${why}` };
  }
}

const MACHINE_WORDS = {
  asked: "is ordered",
  made: "is made, and starts",
  joined: "has joined",
  gone: "is gone",
} as const;

/** @param state null if the machine is gone */
function eventOfMachine(
  view: StateView,
  { name, pool, spot, choice, deleteRefusal }: Machine,
  before: Machine | undefined,
  state: Machine["state"] | null,
): Happening | null {
  if (deleteRefusal !== undefined && before?.deleteRefusal === undefined)
    return { ...refusedDeletion(pool, name, deleteRefusal), nodes: [name] };
  const [was, is] = [before?.state.kind, state?.kind ?? "gone"] as const;
  if (was === is) return null;
  const what =
    state?.kind === "unwanted" ? `is given up: ${state.reason}` : MACHINE_WORDS[state?.kind ?? "gone"];
  const evicted = spot && was === "joined" && (is === "gone" || isTakenAway(view.nodes.get(name)));
  const machine = { is, ...(was && { was }), spot, ...defined({ choice }), ...(evicted && { evicted }) };
  return {
    kind: "pool.machine",
    nodes: [name],
    pool,
    machine,
    text: `machine ${name} of pool ${pool} ${what}`,
  };
}

function refusedDeletion(pool: PoolPlan["pool"], name: string, cause: string): Happening {
  const text = `cannot delete machine ${name} of pool ${pool}, which is still paid for: ${cause}`;
  return { kind: "pool.trouble", pool, text };
}

function isTakenAway(node: NodeRecord | undefined): boolean {
  return (
    node?.state.kind === "lost" ||
    (node?.facts?.faults ?? []).some(({ kind }) => kind === NOTICE_FAULTS.evict)
  );
}

function eventOfPlan(before: PoolPlan | undefined, plan: PoolPlan): Happening | null {
  const { pool, choices = [], strayRefusal } = plan;
  if (strayRefusal !== undefined && before?.strayRefusal === undefined)
    return refusedDeletion(pool, strayRefusal.machine, strayRefusal.cause);
  for (const name of [undefined, ...choices.map((choice) => choice.name)]) {
    const [was, is] = [before && planFor(before, name), planFor(plan, name)];
    if (is.failures !== undefined && is.failures.cause !== was?.failures?.cause)
      return { kind: "pool.trouble", pool, text: describeFailures(is, is.failures.at) };
    if ((is.missingTools?.length ?? 0) > (was?.missingTools?.length ?? 0))
      return { kind: "pool.trouble", pool, text: describeLack(is) };
    if (is.listFailure !== undefined && was?.listFailure === undefined)
      return { kind: "pool.trouble", pool, text: describeListFailure(is) };
    const message = is.trouble?.message;
    if (message !== undefined && message !== was?.trouble?.message)
      return {
        kind: "pool.trouble",
        pool,
        text: `pool ${pool} gets no machines${name ? ` with ${name}` : ""}: ${message}`,
      };
  }
  return null;
}

import { backoffMs } from "../../runtime/backoff.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import type { StateView } from "../state-view.ts";
import { catalogue, recentArtifacts, type Artifact } from "./catalogue.ts";
import { isToBeEmptied } from "./clean-up.ts";
import { CatalogueLookup } from "./lookup.ts";
import { canHold, durability, isPermanent } from "./placement.ts";
import { dueCopies, restoredBy, targetsOf, type DueCopy } from "./plan.ts";

const BACKOFF = { firstMs: 1_000, maxMs: 120_000 };
const SCAN_EVERY_MS = 24 * 3_600_000;
/** With so many nodes, a further one hardly allows a copy that was not possible before. */
const ENOUGH_NODES = 3;

export interface PlannedCopy {
  readonly due: DueCopy;
  readonly to: NodeId;
  /** Of the earlier tries. */
  readonly failures: number;
}

/**
 * The copies that a leader has yet to make. A spot or autoscaled machine that comes or goes costs a look at its own artifacts.
 * The whole catalogue is read after other changes of the nodes, and once a day. Instants are Unix ms.
 */
export class RepairQueue {
  /** The most urgent first. */
  #due = new Set<string>();
  readonly #running = new Set<string>();
  /** When to look at each again. */
  readonly #waiting = new Map<string, number>();
  readonly #failures = new Map<string, { readonly count: number; readonly until: number }>();
  #scanned = { mesh: "", at: -Infinity };
  #machines = new Map<NodeId, string>();
  #newestJob = 0;
  /** The jobs that held nodes at the last look. One that has ended since may have saved once more. */
  #placed = new Set<JobId>();

  get running(): number {
    return this.#running.size;
  }

  /** Without a change of the state, nothing falls due before this. */
  get nextAt(): number {
    return this.#waiting.values().reduce((a, b) => Math.min(a, b), this.#scanned.at + SCAN_EVERY_MS);
  }

  needsScan(view: StateView, now: number): boolean {
    const { mesh, at } = this.#scanned;
    return (
      Math.abs(now - at) >= SCAN_EVERY_MS ||
      mesh !== describeMesh(view) ||
      view.nodes.values().some(isToBeEmptied)
    );
  }

  requestScan(): void {
    this.#scanned = { ...this.#scanned, at: -Infinity };
  }

  /** Returns the catalogue. */
  scan(view: StateView, now: number): ReadonlyMap<string, Artifact> {
    const all = catalogue(view, now);
    if (now < this.#scanned.at) this.#failures.clear();
    for (const id of this.#failures.keys()) if (!all.has(id)) this.#failures.delete(id);
    this.#scanned = { mesh: describeMesh(view), at: now };
    this.#newestJob = view.newestJob;
    this.#due = new Set();
    this.#waiting.clear();
    this.#enqueue(view, all.values(), now);
    return all;
  }

  /** Looks at what may have changed since the last call. */
  update(view: StateView, now: number): void {
    const placed = new Set(
      view.nodes.keys().flatMap((node) => view.allocationsOf(node).map(({ job }) => job)),
    );
    const jobs = [...this.#placed.difference(placed)];
    for (const id of view.jobNumbers())
      if (id > this.#newestJob) jobs.push(id);
      else break;
    const machines = describeNodes(view, false);
    const ids = new Set(this.#waiting.keys().filter((id) => (this.#waiting.get(id) ?? 0) <= now));
    for (const [node, before] of this.#machines)
      if (machines.get(node) !== before) for (const id of view.files.recordedOn(node)) ids.add(id);
    // The records no longer name a node that has left.
    if (this.#machines.entries().some(([node, before]) => !machines.has(node) && before.startsWith("true")))
      this.requestScan();
    [this.#newestJob, this.#placed, this.#machines] = [view.newestJob, placed, machines];
    for (const id of ids) this.#waiting.delete(id);
    const lookup = new CatalogueLookup(view, now);
    const changed = [...ids].flatMap((id) => lookup.find(id) ?? []);
    this.#enqueue(view, [...recentArtifacts(view, jobs, now).values(), ...changed], now);
  }

  /** The next copy to make, which the caller must `finish`; null for none. */
  take(view: StateView, now: number): PlannedCopy | null {
    const lookup = new CatalogueLookup(view, now);
    for (const id of this.#due) {
      this.#due.delete(id);
      const artifact = lookup.find(id);
      const [due] = dueCopies(view, artifact ? [artifact] : []);
      if (due === undefined) continue;
      if (due.notBefore > now) {
        this.#waiting.set(id, due.notBefore);
        continue;
      }
      const [targets, failures] = [targetsOf(view, due), this.#failures.get(id)?.count ?? 0];
      // Each try goes to the next target, since the last one may be full.
      const to = targets[failures % targets.length];
      if (to === undefined) continue;
      this.#running.add(id);
      return { due, to, failures };
    }
    return null;
  }

  /** Whether a copy that has begun should stop, because its job has begun to restore since. Its blocks stay for the next try. */
  mustYield(view: StateView, { due }: PlannedCopy, now: number): boolean {
    return due.why === "repair" && restoredBy(view, due.artifact) > now;
  }

  /** The artifact is looked at again in any case, because it may lack a further copy. */
  finish({ due, failures }: PlannedCopy, hasSucceeded: boolean, now: number): void {
    const { id } = due.artifact;
    this.#running.delete(id);
    this.#waiting.set(id, now);
    if (hasSucceeded) this.#failures.delete(id);
    else this.#failures.set(id, { count: failures + 1, until: now + backoffMs(BACKOFF, failures + 1) });
  }

  #enqueue(view: StateView, artifacts: Iterable<Artifact>, now: number): void {
    for (const { artifact, notBefore } of dueCopies(view, artifacts)) {
      const from = Math.max(notBefore, this.#failures.get(artifact.id)?.until ?? 0);
      if (from > now) this.#waiting.set(artifact.id, from);
      else if (!this.#running.has(artifact.id)) this.#due.add(artifact.id);
    }
  }
}

/** Changes whenever any artifact may need a copy. */
function describeMesh(view: StateView): string {
  const holders = view.nodes
    .keys()
    .filter((node) => canHold(view, node))
    .take(ENOUGH_NODES);
  return [view.files.audits, [...holders].length, ...describeNodes(view, true)].join();
}

function describeNodes(view: StateView, permanent: boolean): Map<NodeId, string> {
  const nodes = view.nodes
    .values()
    .filter(({ id, facts }) => facts !== null && permanent === isPermanent(view, id));
  return new Map(
    nodes.map(({ id, state }) => [id, `${canHold(view, id)} ${state.kind} ${durability(view, id)}`]),
  );
}

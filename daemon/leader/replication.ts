import { backoffMs } from "../../runtime/backoff.ts";
import type { Logger } from "../../runtime/logger.ts";
import { type JobId, type NodeId } from "../../scheduler/model/ids.ts";
import { catalogue, recentArtifacts, type Artifact } from "../../scheduler/state/artifacts/catalogue.ts";
import { isToBeEmptied, nextEmptying } from "../../scheduler/state/artifacts/emptying.ts";
import { canHold, durability } from "../../scheduler/state/artifacts/placement.ts";
import { dueCopies, targetsOf, type DueCopy } from "../../scheduler/state/artifacts/plan.ts";
import { formatOf } from "../../scheduler/state/format.ts";
import type { StateView } from "../../scheduler/state/state-view.ts";
import { resultSources } from "../mesh/members/preferred.ts";
import { copyArtifact, type CopyOptions } from "./copy-artifact.ts";
import type { Command } from "../../scheduler/model/command.ts";

/** Changes of the state within this time are looked at together. */
const DEBOUNCE_MS = 200;
const COPIES_AT_ONCE = 8;
const BACKOFF = { firstMs: 1_000, maxMs: 600_000 };
/** For the records of artifacts whose retention has ended. */
const SCAN_EVERY_MS = 24 * 3_600_000;
/** Reading the whole catalogue takes at most one part in so many of the leader's time. */
const SCAN_SHARE = 20;

/**
 * Makes the copies that `dueCopies` names while this daemon leads, and empties the nodes that leave. It reads the whole
 * catalogue only when the nodes have changed, when something has become due, and once a day.
 */
export class Replication {
  readonly #options: CopyOptions & { readonly log: Logger };
  readonly #over = new AbortController();
  /** The most urgent first. */
  #queue = new Map<string, Artifact>();
  readonly #running = new Set<string>();
  readonly #failures = new Map<string, { readonly count: number; readonly until: number }>();
  #nodes = "";
  #newestJob = 0;
  /** The jobs that held nodes at the last check. One that has ended since may have saved once more. */
  #placed = new Set<JobId>();
  /** When (Unix ms) the next scan of the whole catalogue is due. */
  #scanAt = 0;
  /** The earliest time (`performance.now`) for it. */
  #backOffUntilMs = 0;
  #isCommitting = false;
  #soon: NodeJS.Timeout | undefined;
  #later: NodeJS.Timeout | undefined;

  /** Returns the stop function. */
  static start(options: CopyOptions & { readonly log: Logger }): () => void {
    const replication = new Replication(options);
    const unwatch = options.store.watch(() => replication.#checkSoon());
    replication.#checkSoon();
    return () => {
      unwatch();
      replication.#over.abort();
      clearTimeout(replication.#soon);
      clearTimeout(replication.#later);
    };
  }

  private constructor(options: CopyOptions & { readonly log: Logger }) {
    this.#options = options;
  }

  #checkSoon(): void {
    this.#soon ??= setTimeout(() => this.#check(), DEBOUNCE_MS).unref();
  }

  #check(): void {
    this.#soon = undefined;
    if (this.#over.signal.aborted) return;
    const [view, now] = [this.#options.store.view(), this.#options.now()];
    const nodes = describeNodes(view);
    const isEmptying = view.nodes.values().some(isToBeEmptied);
    if (nodes !== this.#nodes || isEmptying) this.#scanAt = 0;
    this.#nodes = nodes;
    const placed = new Set(
      view.nodes.keys().flatMap((node) => view.allocationsOf(node).map(({ job }) => job)),
    );
    if (this.#scanAt <= now && performance.now() >= this.#backOffUntilMs) this.#scan(view, now);
    else {
      const jobs = [...this.#placed.difference(placed)];
      for (const id of view.jobNumbers())
        if (id > this.#newestJob) jobs.push(id);
        else break;
      this.#enqueue(view, recentArtifacts(view, jobs, now).values(), now);
    }
    this.#newestJob = view.newestJob;
    this.#placed = placed;
    this.#fill();
    clearTimeout(this.#later);
    // The wall clock may jump, so no timer is longer than the longest back-off.
    const waitMs = Math.min(Math.max(this.#scanAt - now, 0), BACKOFF.maxMs);
    this.#later = setTimeout(() => this.#checkSoon(), waitMs).unref();
  }

  #scan(view: StateView, now: number): void {
    const beganMs = performance.now();
    const all = catalogue(view, now);
    this.#scanAt = now + SCAN_EVERY_MS;
    this.#queue = new Map();
    for (const id of this.#failures.keys()) if (!all.has(id)) this.#failures.delete(id);
    this.#enqueue(view, all.values(), now);
    const command = this.#isCommitting ? null : nextEmptying(view, all, now);
    this.#backOffUntilMs = beganMs + SCAN_SHARE * (performance.now() - beganMs);
    if (command === null) return;
    this.#isCommitting = true;
    this.#options.store
      .propose(command)
      .catch((error: unknown) =>
        this.#options.log(`cannot record which nodes hold copies of artifacts: ${String(error)}`, "warn"),
      )
      .finally(() => {
        this.#isCommitting = false;
        this.#scanAt = 0;
        this.#checkSoon();
      });
  }

  #enqueue(view: StateView, artifacts: Iterable<Artifact>, now: number): void {
    for (const { artifact, notBefore } of dueCopies(view, artifacts)) {
      const from = Math.max(notBefore, this.#failures.get(artifact.id)?.until ?? 0);
      if (from > now) this.#scanAt = Math.min(this.#scanAt, from);
      else if (!this.#running.has(artifact.id)) this.#queue.set(artifact.id, artifact);
    }
  }

  #fill(): void {
    const view = this.#options.store.view();
    for (const [id, artifact] of this.#queue) {
      if (this.#running.size >= COPIES_AT_ONCE || this.#over.signal.aborted) return;
      this.#queue.delete(id);
      const [due] = dueCopies(view, [artifact]);
      const targets = due === undefined ? [] : this.#targetsOf(view, due);
      // Each try goes to the next target, since the last one may be full.
      const target = targets[(this.#failures.get(id)?.count ?? 0) % targets.length];
      if (due !== undefined && target !== undefined) void this.#copy(due, target);
    }
  }

  #targetsOf(view: StateView, due: DueCopy): readonly NodeId[] {
    const targets = targetsOf(view, due);
    const { encoding, named } = due.artifact;
    if (encoding.kind !== "folders" || encoding.part.atRisk !== "keep" || due.why !== "repair")
      return targets;
    // The job has made its copy on the first of these, so that this one moves no bytes.
    const keeper = resultSources(this.#options.directory, encoding.part).find(
      (name) => !named.includes(name),
    );
    const node = [...view.nodes.keys()].find((name) => name === keeper && canHold(view, name));
    return node === undefined ? targets : [node, ...targets.filter((other) => other !== node)];
  }

  async #copy(due: DueCopy, to: NodeId): Promise<void> {
    const { store, now, log } = this.#options;
    const { id, title } = due.artifact;
    const failures = this.#failures.get(id)?.count ?? 0;
    this.#running.add(id);
    try {
      const command = await copyArtifact(this.#options, { due, to, failures, signal: this.#over.signal });
      const result = await store.propose(command);
      this.#failures.delete(id);
      log(`${title}: ${describeOutcome(command, to)}`);
      // It may lack a further copy. Results that were at risk must be read again for that.
      const { artifact } = due;
      const isAtRisk = artifact.encoding.kind === "folders" && artifact.encoding.part.atRisk !== undefined;
      if (result.kind === "applied" && command.kind !== "noteCheckpoint" && !isAtRisk)
        this.#queue.set(id, artifact);
      else if (isAtRisk && artifact.copies > 1)
        this.#scanAt = Math.min(this.#scanAt, now() + BACKOFF.firstMs);
    } catch (error) {
      if (!this.#over.signal.aborted) log(`${title}: not copied to ${to}: ${String(error)}`, "warn");
      const until = now() + backoffMs(BACKOFF, failures + 1);
      this.#failures.set(id, { count: failures + 1, until });
      this.#scanAt = Math.min(this.#scanAt, until);
    }
    this.#running.delete(id);
    this.#fill();
    this.#checkSoon();
  }
}

function describeOutcome(command: Command, to: NodeId): string {
  const why = command.kind === "noteResultCopy" && (command.part.lost?.reason ?? command.part.notCopied);
  if (why) return `not moved, because ${why}`;
  return command.kind === "noteCopies" && command.changes[0]?.isThere === false
    ? "no node has them"
    : `copied to ${to}`;
}

/** Changes whenever a node can hold more or less than before, or has lost or found a copy. */
function describeNodes(view: StateView): string {
  const nodes = view.nodes.values().map(({ id, state }) => `${id} ${state.kind} ${durability(view, id)}`);
  return [formatOf(view), view.files.audits, ...nodes].join();
}

import { formatInstant } from "../../model/text/instant.ts";
import type { Logger } from "../../runtime/logger.ts";
import type { NodeId, Session } from "../../model/ids.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { standing } from "../../model/node/witnesses.ts";
import type { Store } from "../state-store/store.ts";
import { StoreError } from "../state-store/store.ts";
import type { Answers } from "./inquiry.ts";
import { evaluateTestimony } from "./testimony.ts";
import type { Verdict } from "./testimony.ts";
import { byAnyClock, KILL_MS, LEASE_MS, SILENCE_MS } from "./timing.ts";

const TICK_INTERVAL_MS = 250;
/** How often the witnesses are asked again, until they agree or the leader hears the node. */
const INQUIRY_INTERVAL_MS = 500;
/**
 * A node's silence is reported after this additional time. The witnesses may have answered the node up to one ping
 * later than the leader last heard it.
 */
const TOLD_AFTER_MS = 2_000;
/** A round of the voters costs more than a renewal, so a large mesh gathers renewals: so long for each full hundred of nodes. */
const GATHER_MS_A_HUNDRED = 10;
const GATHER_MS_MAX = 100;

export interface LeasesOptions {
  readonly store: Store;
  /** Asks all these witnesses at the same time about all these nodes. */
  readonly inquire: (witnesses: readonly NodeId[], nodes: readonly NodeId[]) => Promise<Answers>;
  readonly now: () => number;
  readonly log: Logger;
}

/** What the leader knows about a session that it does not hear. */
interface Silence {
  readonly session: Session;
  ms: number;
  /** The time (`performance.now`) at which its ranks were proven to have no lease; null until then. */
  leaselessSinceMs: number | null;
}

/**
 * The leader's side of the node leases. It decides which renewals may be acknowledged, and which sessions have
 * certainly run out.
 *
 * Each tick adds the time since the last tick to a node's silence, but at most one interval, and nothing at the first
 * tick after a renewal. The counted silence is therefore never longer than the real one, and a leader that was stalled
 * does not find its nodes silent when it continues. The witnesses may still hold a silent node, so the leader asks them
 * before it expires the node.
 */
export class Leases {
  readonly #options: LeasesOptions;
  readonly #silences = new Map<NodeId, Silence>();
  /** The time (`performance.now`) of each node's newest renewal. */
  readonly #heardMs = new Map<NodeId, number>();
  /** The newest set of witnesses that each session has said it relies on. */
  readonly #relied = new Map<Session, number>();
  /** The time (`performance.now`) since which this leader knows that a witness is dead. */
  readonly #deadSinceMs = new Map<NodeId, number>();
  /** Sessions whose expiry was proposed and may still be committed. Their renewals are no longer acknowledged. */
  readonly #expiring = new Set<Session>();
  #unconfirmed: (() => void)[] = [];
  #confirming = false;
  #inquiring = false;
  #inquiredMs = -Infinity;
  #timer: NodeJS.Timeout | null = null;
  #lastTickMs = 0;

  constructor(options: LeasesOptions) {
    this.#options = options;
  }

  /** Call this when this daemon begins to lead. Every lease counts from now, whatever an earlier leader knew. */
  start(): void {
    this.#lastTickMs = performance.now();
    // Reads renewals that arrived during a stall before the tick that follows it.
    this.#timer = setInterval(() => setImmediate(() => this.#tick()), TICK_INTERVAL_MS);
  }

  /** After this call nothing is acknowledged or expired, even if it is already in progress. */
  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    this.#unconfirmed = [];
  }

  /**
   * Call this when a renewal of this session has arrived, from a node that relies on this set of witnesses.
   * `acknowledge` is called after a majority has confirmed, in a round that began after the arrival, that this daemon
   * still leads. It is never called if this daemon no longer leads.
   */
  renewed(node: NodeId, session: Session, witnessGeneration: number, acknowledge: () => void): void {
    if (this.#timer === null || this.#expiring.has(session)) return;
    if (this.#silences.get(node)?.session === session) this.#silences.delete(node);
    this.#heardMs.set(node, performance.now());
    this.#relied.set(session, witnessGeneration);
    this.#unconfirmed.push(acknowledge);
    if (!this.#confirming) void this.#confirm();
  }

  /** The sessions that will never again rely on a set of witnesses older than this one. */
  reliedOnBy(witnessGeneration: number): readonly Session[] {
    return [...this.#relied].flatMap(([session, relied]) => (relied >= witnessGeneration ? [session] : []));
  }

  /** How long the node has been silent, with an error of up to one tick. */
  silentMs(node: NodeId): number {
    return this.#silences.get(node)?.ms ?? 0;
  }

  /** When (`performance.now`) the node's newest renewal arrived; -Infinity if this leader has had none. */
  heardAtMs(node: NodeId): number {
    return this.#heardMs.get(node) ?? -Infinity;
  }

  /** The node's ranks may be paused, and the state does not say so yet. This lasts for seconds. */
  isInDoubt(node: NodeId): boolean {
    const state = this.#options.store.view().nodes.get(node)?.state;
    return (
      state?.kind === "ready" && state.silence === null && performance.now() - this.heardAtMs(node) > LEASE_MS
    );
  }

  async #confirm(): Promise<void> {
    this.#confirming = true;
    while (this.#unconfirmed.length > 0 && this.#timer !== null) {
      const batch = this.#unconfirmed;
      this.#unconfirmed = [];
      try {
        await this.#options.store.readBarrier();
      } catch {
        continue;
      }
      if (this.#timer !== null) for (const acknowledge of batch) acknowledge();
      const hundreds = Math.floor(this.#options.store.view().nodes.size / 100);
      const pauseMs = Math.min(hundreds * GATHER_MS_A_HUNDRED, GATHER_MS_MAX);
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
    this.#confirming = false;
  }

  #tick(): void {
    if (this.#timer === null) return;
    const nowMs = performance.now();
    const passedMs = Math.min(nowMs - this.#lastTickMs, TICK_INTERVAL_MS);
    this.#lastTickMs = nowMs;
    const silent: NodeId[] = [];
    for (const node of this.#options.store.view().nodes.values()) {
      this.#noteDeath(node, nowMs);
      if (node.state.kind !== "ready") {
        this.#relied.delete(node.session);
        this.#heardMs.delete(node.id);
        continue;
      }
      if (this.#expiring.has(node.session)) continue;
      const silence = this.#grown(node, passedMs);
      if (silence.ms === 0 && node.state.silence !== null) this.#deliver(node, null);
      if (silence.ms < SILENCE_MS) continue;
      if (silence.leaselessSinceMs === null) silent.push(node.id);
      else if (nowMs - silence.leaselessSinceMs >= KILL_MS) void this.#expire(node);
    }
    if (silent.length === 0 || this.#inquiring || nowMs - this.#inquiredMs < INQUIRY_INTERVAL_MS) return;
    void this.#inquire(silent, nowMs);
  }

  #grown({ id, session }: NodeRecord, passedMs: number): Silence {
    const known = this.#silences.get(id);
    if (known?.session === session) {
      known.ms += passedMs;
      return known;
    }
    const begun: Silence = { session, ms: 0, leaselessSinceMs: null };
    this.#silences.set(id, begun);
    return begun;
  }

  /** A dead machine answers no pings, so it counts as a silent witness from its death on. */
  #noteDeath({ id, state, leftBehindAt }: NodeRecord, nowMs: number): void {
    const isDead = (state.kind === "lost" && state.dead) || leftBehindAt !== null;
    if (!isDead) this.#deadSinceMs.delete(id);
    else if (!this.#deadSinceMs.has(id)) this.#deadSinceMs.set(id, nowMs);
  }

  async #inquire(nodes: readonly NodeId[], askedMs: number): Promise<void> {
    const { store, inquire } = this.#options;
    const witnesses = store.view().mesh?.witnesses;
    if (witnesses === undefined) return;
    const asked = new Map(nodes.map((node) => [node, this.#silences.get(node)]));
    const members = new Set(standing(witnesses).flatMap((set) => set.members));
    const alive = [...members].filter((member) => !this.#deadSinceMs.has(member));
    this.#inquiring = true;
    this.#inquiredMs = askedMs;
    const answers = await inquire(alive, nodes).finally(() => (this.#inquiring = false));
    for (const [id, silence] of asked) {
      const node = store.view().nodes.get(id);
      // If the node was heard meanwhile, it has a new silence or none.
      if (this.#timer === null || node === undefined || silence !== this.#silences.get(id)) continue;
      const silentMs = new Map(
        [...this.#deadSinceMs].map(([witness, since]) => [witness, byAnyClock(askedMs - since)]),
      );
      for (const [witness, said] of answers) silentMs.set(witness, said.get(id) ?? 0);
      const verdict = evaluateTestimony(id, store.view().mesh?.witnesses ?? witnesses, silentMs);
      if (silence !== undefined && verdict.silent) silence.leaselessSinceMs = askedMs;
      else if ((silence?.ms ?? 0) >= SILENCE_MS + TOLD_AFTER_MS)
        this.#deliver(node, whyNotLost(node, verdict));
    }
  }

  /** Records in the state why a silent node is not lost yet, so that those who wait for the node can see it. */
  #deliver({ id, session, state }: NodeRecord, reason: string | null): void {
    if (state.kind !== "ready" || (state.silence?.reason ?? null) === reason) return;
    const { store, now, log } = this.#options;
    log(reason === null ? `node ${id} sends heartbeats again` : `node ${id}: ${reason}`);
    store
      .propose({ kind: "noteSilence", at: now(), node: id, session, reason })
      .catch((error: unknown) =>
        log(`cannot record the heartbeat status of node ${id}: ${String(error)}`, "warn"),
      );
  }

  async #expire({ id: node, session }: NodeRecord): Promise<void> {
    this.#expiring.add(session);
    const { store, log } = this.#options;
    try {
      await store.readBarrier();
      // During the round another leader may have led and acknowledged renewals.
      if (this.#timer === null) return;
      // The reason is stored and shown for as long as the node is lost, so it has an instant and no duration.
      const heardAt = this.#options.now() - Math.max(this.silentMs(node), SILENCE_MS + KILL_MS);
      const reason = `no heartbeat since ${formatInstant(heardAt)}`;
      log(`node ${node} is lost: ${reason}`, "warn");
      await store.propose({ kind: "expireNode", at: this.#options.now(), node, session, reason });
    } catch (error) {
      log(`cannot declare node ${node} lost: ${String(error)}`, "warn");
      const mayYetBe = error instanceof StoreError && error.code === "unknown-outcome";
      if (!mayYetBe) this.#expiring.delete(session);
    }
  }
}

/** Why a silent node is not declared lost, and what would change that. */
function whyNotLost({ id }: NodeRecord, { agree, needed, absent, alone }: Verdict): string {
  if (!alone && agree + absent.length < needed) {
    return "its heartbeats reach other nodes but not the leader: its jobs keep running, but it gets no new jobs";
  }
  const proof = alone
    ? "it was the only witness, so no other node can confirm that it is down"
    : `${needed} witnesses must confirm that it is down, but ${agree} did, and ${absent.join(", ")} ` +
      `${absent.length === 1 ? "does" : "do"} not answer`;
  return `no heartbeat, but not confirmed dead: ${proof}. If its machine is off: gpumesh node confirm-dead ${id}`;
}

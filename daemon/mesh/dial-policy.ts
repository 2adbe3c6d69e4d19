import { backoffMs, type Backoff } from "../../runtime/backoff.ts";
import type { Directory } from "./members/directory.ts";

// When a daemon dials. After an outage the retries are the load: all nodes dial the same few voters and witnesses, and
// each abandoned handshake makes the others slower. So an absent peer, which costs a SYN, is dialled often, and a slow one
// is waited for, the longer the wider the mesh is.

/** Between dials of a peer that refuses them. */
export const REDIAL: Backoff = { firstMs: 50, maxMs: 1_000 };
/** A dial that no machine has accepted by then is replaced, because TCP repeats it ever more rarely. */
export const CONNECT_TIMEOUT_MS = 2_000;
/** How long a handshake that has begun may take. */
export const HANDSHAKE_TIMEOUT_MS = 16_000;
/** Even an overloaded machine's kernel accepts a connection sooner. */
const UNREACHABLE_AFTER_MS = 500;
/** So many members cannot overload each other. */
const SMALL_MEMBERS_MAX = 8;
const SLACK_MS_A_MEMBER = 400;
/** The budget for replacing connections to members that do not vote. */
const BUDGET = { dials: SMALL_MEMBERS_MAX, perMs: CONNECT_TIMEOUT_MS };
const SPREAD = { msAMember: 1.5, maxMs: 3_000 };

type Members = Pick<Directory, "size" | "isLarge" | "byName">;

/** The ages of a connection. */
export interface Dialled {
  readonly openedForMs: number;
  /** Null until a machine has accepted it. */
  readonly reachedForMs: number | null;
}

/** Decides for one daemon which silent connections are replaced. */
export class DialPolicy {
  readonly #members: Members;
  /** Differs between daemons, so that they do not dial in step. */
  readonly #jitter: number;
  /** How many young connections to each member were replaced in a row. */
  readonly #failures = new Map<string, number>();
  #spentAtMs: readonly number[] = [];

  constructor(members: Members, jitter = Math.random()) {
    this.#members = members;
    this.#jitter = jitter;
  }

  /** If true, the caller must replace the connection. */
  replaces(name: string, { openedForMs, reachedForMs }: Dialled, nowMs: number): boolean {
    if (reachedForMs === null) {
      // So the earlier connections were silent for lack of a network.
      if (openedForMs > UNREACHABLE_AFTER_MS) this.#failures.delete(name);
      // Without this limit, the same members could take the whole budget for ever.
      return openedForMs > HANDSHAKE_TIMEOUT_MS || this.#spend(name, nowMs);
    }
    const slack = slackMs(this.#members, this.#jitter);
    const failures =
      reachedForMs > 2 * HANDSHAKE_TIMEOUT_MS + slack ? 1 : (this.#failures.get(name) ?? 0) + 1;
    const keptMs = backoffMs({ firstMs: CONNECT_TIMEOUT_MS, maxMs: HANDSHAKE_TIMEOUT_MS }, failures) + slack;
    if (reachedForMs < keptMs || !this.#spend(name, nowMs)) return false;
    this.#failures.set(name, failures);
    return true;
  }

  #spend(name: string, nowMs: number): boolean {
    if (isSmall(this.#members) || this.#members.byName(name)?.raftRole === "voter") return true;
    const recent = this.#spentAtMs.filter((atMs) => nowMs - atMs < BUDGET.perMs);
    if (recent.length >= BUDGET.dials) return false;
    this.#spentAtMs = [...recent, nowMs];
    return true;
  }
}

/** How long an answer may fail to come before its connection counts as silent. In a large mesh the peer may just be busy. */
export function silenceMaxMs(members: Members, peer: "witness" | "leader"): number {
  return { witness: 2_000, leader: 3_000 }[peer] + (members.isLarge() ? 2_000 : 0);
}

/** More time for a leader that another member has just named: it lives, and each new call or relay would make it slower. */
export function namedLeaderSlackMs(members: Members, calledForMs = 0): number {
  return calledForMs < 3 * HANDSHAKE_TIMEOUT_MS ? slackMs(members, 0.5) : 0;
}

/**
 * The nodes of a large mesh lose their leader all at once. Each waits this long before it calls, and the witnesses hold it
 * meanwhile. Otherwise the calls would keep the next leader from sending heartbeats.
 */
export function spreadMs(members: Members): number {
  return members.isLarge() ? Math.random() * Math.min(members.size() * SPREAD.msAMember, SPREAD.maxMs) : 0;
}

/** The next round of a daemon that has no leader, and looks whether the others have new addresses. */
export function planDiscovery(members: Members): { readonly dials: number; readonly pauseMs: number } {
  return { dials: isSmall(members) ? 2 * SMALL_MEMBERS_MAX : 3, pauseMs: slackMs(members, Math.random()) };
}

/** The time that a wait gets for the width of the mesh. */
function slackMs(members: Members, jitter: number): number {
  const beyond = Math.max(0, members.size() - SMALL_MEMBERS_MAX);
  return Math.min(HANDSHAKE_TIMEOUT_MS, beyond * SLACK_MS_A_MEMBER) * (1 + jitter);
}

function isSmall(members: Members): boolean {
  return members.size() <= SMALL_MEMBERS_MAX;
}

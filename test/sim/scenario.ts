import type { RaftLimits } from "../../daemon/raft/raft-limits.ts";
import type { CompactionLimits } from "../../daemon/raft/log/synced-entries.ts";
import type { ClientRates } from "./clients.ts";
import type { Damage, DiskRates } from "./disk.ts";
import type { NetworkRates } from "./network.ts";
import { Random } from "./random.ts";
import { drawSlowDisks } from "./slow-disks.ts";
import type { SlowDisks } from "./slow-disks.ts";

/** A replica's number, or 0 for the replica that leads when the fault strikes. */
type Target = number;

const MEMBERS_CHANGES = ["add", "remove", "replace", "learner", "promote", "demote"] as const;
export type MembersChange = (typeof MEMBERS_CHANGES)[number];

/** A fault, or an operator's action, at `atMs`. Most of them end after `ms`. */
export type Fault = { readonly atMs: number } & (
  | {
      readonly kind: "crash";
      readonly target: Target;
      readonly power: boolean;
      /**
       * `any`: strikes during the next write, perhaps before a promise is sent. `snapshot`: strikes the next replica
       * that stores a snapshot. Null strikes at once.
       */
      readonly inWrite: "any" | "snapshot" | null;
      readonly ms: number;
    }
  /**
   * Strikes the next `times` elected leaders, at the election or a little later. With `deposeMs` the present leader is
   * first cut off for that time.
   */
  | {
      readonly kind: "ambush";
      readonly deposeMs: number | null;
      readonly how: "crash" | "isolate" | "pause" | "reset";
      readonly times: number;
      readonly delayMs: number;
      readonly ms: number;
    }
  | { readonly kind: "pause"; readonly target: Target; readonly ms: number }
  | {
      readonly kind: "isolate";
      readonly target: Target;
      readonly ways: "both" | "in" | "out";
      /** Messages sent meanwhile arrive at the end; otherwise they are lost. */
      readonly late: boolean;
      readonly ms: number;
    }
  /** Messages to or from the target take longer, and its streams may break repeatedly. */
  | {
      readonly kind: "lag";
      readonly target: Target;
      readonly ways: "both" | "in" | "out";
      readonly byMs: number;
      /** The mean time in ms between two breaks; null for none. */
      readonly breakMs: number | null;
      readonly ms: number;
    }
  /** The target's wall clock is set. Its other clocks continue. */
  | { readonly kind: "wall jump"; readonly target: Target; readonly byMs: number }
  | { readonly kind: "split"; readonly group: readonly number[]; readonly ms: number }
  /** Two groups that are connected only through one member. */
  | {
      readonly kind: "bridge";
      readonly target: Target;
      readonly group: readonly number[];
      readonly ms: number;
    }
  | { readonly kind: "reset"; readonly target: Target }
  | { readonly kind: "slow"; readonly target: Target; readonly byMs: number; readonly ms: number }
  | { readonly kind: "hang"; readonly target: Target; readonly ms: number }
  | { readonly kind: "error"; readonly target: Target }
  | { readonly kind: "full"; readonly target: Target; readonly ms: number }
  | { readonly kind: "damage"; readonly target: Target; readonly how: Damage }
  /** The disk is copied, and the copy replaces it `ms` later. */
  | { readonly kind: "put back"; readonly target: Target; readonly ms: number }
  | {
      readonly kind: "members";
      /** The change that each operator asks for. */
      readonly changes: readonly MembersChange[];
      readonly pick: number;
      /** For how long each operator asks again. It always asks a replica that believes that it leads. */
      readonly timeoutMs: number;
      /**
       * What happens `afterMs` after a replica was asked. Either the network splits for `ms`, with the asked replica on
       * the side of the new members, or the process of the asked replica is killed.
       */
      readonly blow: { readonly how: "split" | "kill"; readonly afterMs: number; readonly ms: number } | null;
    }
  | { readonly kind: "transfer" }
  /** Many clients ask a leader at the same time. The present leader may be cut off at that moment, for `cutOffMs`. */
  | {
      readonly kind: "burst";
      readonly commands: number;
      readonly overMs: number;
      readonly cutOffMs: number | null;
    }
  /**
   * A leader gets every message late and, after a while, hands over. It then learns late of its successor too, and
   * still receives answers to what it asked as a leader.
   */
  | { readonly kind: "depose"; readonly byMs: number; readonly transferAfterMs: number; readonly ms: number }
  /**
   * A follower reads continuously and is killed repeatedly while the leader gets every message late. Each new process
   * still receives the answers to what the previous one asked.
   */
  | { readonly kind: "relapse"; readonly byMs: number; readonly ms: number }
);

type FaultKind = Fault["kind"];

/**
 * Everything about a run that does not come from the product. It is plain data, so that some of the faults can be left
 * out.
 */
export interface Scenario {
  readonly seed: number;
  readonly initialVoters: number;
  /** Replicas that may join later. */
  readonly spares: number;
  readonly network: NetworkRates;
  readonly disk: DiskRates;
  readonly clients: ClientRates;
  /** The mean time in ms between two reads whose result no client waits for; null for none. */
  readonly readGapMs: number | null;
  /**
   * So small that a replica which was away needs a snapshot. Null for the values of a real daemon, which no run
   * reaches.
   */
  readonly compaction: CompactionLimits | null;
  /** So small that they are reached. Null for the values of a real daemon. */
  readonly limits: RaftLimits | null;
  /** How far a replica's clock may differ from true time, as a fraction. */
  readonly clockDrift: number;
  /** For how many virtual ms faults strike. */
  readonly chaosMs: number;
  readonly faults: readonly Fault[];
  /** The fault of one voter that stays ill while the others must continue; null heals all. */
  readonly ill: "deaf" | "mute" | "half" | "hung disk" | "dead" | null;
  /** The voter falls ill before the others are healed. */
  readonly illFromChaos: boolean;
  /** Only the mesh itself chooses its voters, and no operator does. */
  readonly policy: boolean;
  readonly slowDisks: SlowDisks | null;
}

const SPARES = 3;

/** With fewer bytes in flight, a leader cannot keep up with the requests of its clients. */
const PASSING_BYTES_PER_MS_MIN = 20;
const INFLIGHT_MESSAGES_OF_A_SLOW_NETWORK = 8;

const FAULT_KINDS: readonly FaultKind[] = [
  "ambush",
  "crash",
  "crash",
  "pause",
  "isolate",
  "isolate",
  "split",
  "bridge",
  "lag",
  "reset",
  "slow",
  "hang",
  "error",
  "full",
  "damage",
  "depose",
  "members",
  "members",
  "members",
  "transfer",
  "burst",
  "put back",
  "wall jump",
];

/**
 * Faults that make each other worse. Half of the seeds use one of these sets instead of a random choice of all kinds.
 */
const THEMES: readonly (readonly FaultKind[])[] = [
  ["ambush", "ambush", "isolate", "crash", "split"],
  ["members", "members", "members", "ambush", "isolate", "crash"],
  ["members", "members", "depose", "split"],
  ["depose", "depose", "depose", "isolate", "pause"],
  ["crash", "crash", "damage", "slow", "isolate", "ambush"],
  ["crash", "put back", "transfer", "isolate", "ambush"],
  ["crash", "isolate", "split", "reset", "depose"],
  ["lag", "lag", "reset", "crash", "burst"],
  ["burst", "burst", "isolate", "transfer", "hang"],
  ["pause", "pause", "wall jump", "hang", "slow"],
];

/** Faults that change which members can be a quorum. */
const OF_MEMBERSHIP: readonly FaultKind[] = ["members", "damage", "put back"];

/** Draws a scenario by the swarm method: each seed has some kinds of faults, each at its own rate. */
export function scenarioOf(seed: number): Scenario {
  const random = new Random(`scenario ${seed}`);
  const policy = random.chance(0.18);
  // By itself a mesh never has two voters, because removing one of them could cause a deadlock.
  const initialVoters = random.pick(policy ? [1, 1, 1, 3] : [1, 2, 3, 3, 3, 3, 4, 5, 5]);
  const ill =
    !policy && random.chance(0.5)
      ? random.pick(["deaf", "mute", "half", "hung disk", "dead"] as const)
      : null;
  const illFromChaos = random.chance(0.7);
  const leaderless = ill !== null && illFromChaos && initialVoters >= 3 && random.chance(0.45);
  const theme = random.chance(0.5) ? random.pick(THEMES) : null;
  const drawn = theme ?? FAULT_KINDS.filter(() => random.chance(0.45));
  const kinds = policy || leaderless ? drawn.filter((kind) => !OF_MEMBERSHIP.includes(kind)) : drawn;
  const meanGapMs = theme === null ? random.pick([200, 600, 1_500]) : random.pick([300, 800, 2_000]);
  const chaosMs = random.between(4_000, 10_000);
  const faults: Fault[] = [];
  let atMs = random.between(0, 2_000);
  while (kinds.length > 0 && atMs < chaosMs) {
    faults.push(faultOf(random, random.pick(kinds), Math.round(atMs), initialVoters));
    atMs += random.around(meanGapMs);
  }
  const unreliable = random.chance(0.6);
  if (random.chance(0.5)) faults.push(strikesAtSnapshots(random, chaosMs));
  if (leaderless) faults.push(failedElections(random, chaosMs));
  if (ill === null && !policy && initialVoters >= 3 && random.chance(0.6))
    faults.push(lossOfDisk(random, chaosMs, initialVoters));
  // A separate source of random numbers, so that the other faults of a seed stay the same.
  const ofRelapse = random.fork("relapse");
  if (ofRelapse.chance(0.25)) {
    faults.push(
      faultOf(ofRelapse, "relapse", Math.round(ofRelapse.between(0.1, 0.8) * chaosMs), initialVoters),
    );
  }
  return passable({
    seed,
    initialVoters,
    spares: SPARES,
    network: {
      delayMs: random.pick([0.3, 2, 10, 40]),
      loss: unreliable ? random.pick([0, 0.01, 0.1]) : 0,
      duplicate: unreliable ? random.pick([0, 0.02, 0.2]) : 0,
      ordered: random.chance(0.6),
      chunkMs: random.pick([0, 0, 15, 50]),
    },
    disk: {
      fsyncMs: random.pick([0.2, 1, 8, 25]),
      slowFsync: random.pick([0, 0, 0.01, 0.05]),
      batchesPerFile: random.pick([1, 3, 10, 40]),
    },
    clients: {
      clients: random.pick(policy ? [10, 16] : [2, 5, 10, 16]),
      thinkMs: random.pick(policy ? [10, 40] : [10, 40, 120]),
      timeoutMs: random.pick([300, 1_000, 3_000]),
      answerLoss: random.pick([0, 0, 0.1, 0.3]),
    },
    readGapMs: random.pick([null, 8, 8, 25]),
    compaction: compactionOf(random),
    limits: limitsOf(random),
    clockDrift: random.pick([0, 0.01, 0.1]),
    chaosMs,
    faults,
    ill,
    illFromChaos,
    policy,
    slowDisks: drawSlowDisks(seed, initialVoters + SPARES),
  });
}

/** Returns the scenario, with more messages in flight if its network is too slow for so few and so small ones. */
function passable(scenario: Scenario): Scenario {
  const { limits, network } = scenario;
  const roundTripMs = 2 * network.delayMs;
  if (limits === null) return scenario;
  const bytesPerMs = (limits.inflightMessagesMax * limits.messageBytesMax) / roundTripMs;
  if (bytesPerMs >= PASSING_BYTES_PER_MS_MIN) return scenario;
  return { ...scenario, limits: { ...limits, inflightMessagesMax: INFLIGHT_MESSAGES_OF_A_SLOW_NETWORK } };
}

function lossOfDisk(random: Random, chaosMs: number, initialVoters: number): Fault {
  const kind = random.pick(["damage", "damage", "put back"] as const);
  const fault = faultOf(random, kind, Math.round(random.between(0.3, 0.9) * chaosMs), initialVoters);
  return "target" in fault ? { ...fault, target: 1 + random.below(initialVoters) } : fault;
}

/** Strikes replicas that receive a snapshot after all others are healed. */
function strikesAtSnapshots(random: Random, chaosMs: number): Fault {
  const atMs = Math.round(0.95 * chaosMs);
  return { atMs, kind: "crash", target: 0, power: random.chance(0.7), inWrite: "snapshot", ms: 200 };
}

/**
 * There is no leader when the faults end. One replica is cut off with its own log, and every leader elected since has
 * crashed.
 */
function failedElections(random: Random, chaosMs: number): Fault {
  const durationMs = Math.round(random.between(3_000, 6_000));
  const atMs = Math.max(0, Math.round(chaosMs - durationMs));
  const ms = Math.round(random.between(100, 1_000));
  return { atMs, kind: "ambush", deposeMs: durationMs, how: "crash", times: 6, delayMs: 0, ms };
}

function compactionOf(random: Random): CompactionLimits | null {
  if (random.chance(0.25)) return null;
  return {
    entriesKeptMin: random.pick([0, 2, 10, 40]),
    entriesKeptBytesMax: random.pick([500, 5_000, 100_000]),
    compactedPerBatchMin: random.pick([1, 5, 20]),
    compactedPerBatchMax: random.pick([20, 200]),
    heldEntriesMax: random.pick([20, 100, 1_000]),
    heldBytesMax: random.pick([5_000, 50_000, 1_000_000]),
  };
}

function limitsOf(random: Random): RaftLimits | null {
  if (random.chance(0.25)) return null;
  const messageBytesMax = random.pick([400, 4_000, 1_000_000]);
  return {
    proposalBatchBytesMax: random.pick([500, 500, 4_000, 1_000_000]),
    proposalsMax: random.pick([30, 16_384]),
    readersMax: random.pick([100, 16_384]),
    effectsPerTurnMax: random.pick([1, 2, 16]),
    messageBytesMax,
    applyingBytesMax: random.pick([400, 4_000, 4_000_000]),
    uncommittedBytesMax: random.pick([1_500, 1_500, 10_000, 64_000_000]),
    inflightMessagesMax: random.pick([2, 8, 256]),
    inflightBytesMax: Math.max(messageBytesMax, random.pick([2_000, 16_000_000])),
    snapshotChunkBytesMax: random.pick([3_000, 6_000, 20_000]),
  };
}

function faultOf(random: Random, kind: FaultKind, atMs: number, initialVoters: number): Fault {
  const target = random.chance(0.45) ? 0 : 1 + random.below(initialVoters);
  const ms = Math.round(random.around(random.pick([200, 1_500, 4_000])));
  const group = [1, 2, 3, 4, 5, 6, 7, 8].filter(() => random.chance(0.5));
  switch (kind) {
    case "crash": {
      const inWrite = random.pick(["any", "any", "snapshot", "snapshot", null] as const);
      return { atMs, kind, target, power: random.chance(0.7), inWrite, ms };
    }
    case "ambush": {
      const how = random.pick(["crash", "isolate", "isolate", "pause", "reset"] as const);
      const delayMs = random.chance(0.5) ? 0 : Math.round(random.around(random.pick([5, 60])));
      const deposeMs = random.chance(0.3) ? Math.round(random.between(1_500, 5_000)) : null;
      return { atMs, kind, deposeMs, how, times: 1 + random.below(3), delayMs, ms };
    }
    case "isolate":
      return { atMs, kind, target, ways: random.pick(["both", "in", "out"]), late: random.chance(0.3), ms };
    case "lag": {
      const byMs = Math.round(random.around(random.pick([50, 300, 1_000])));
      const breakMs = random.pick([null, 60, 150, 400]);
      return { atMs, kind, target, ways: random.pick(["both", "in", "in", "out", "out"]), byMs, breakMs, ms };
    }
    case "wall jump": {
      const byMs = random.pick([-3_600_000, -5_000, -500, 500, 5_000, 3_600_000]);
      return { atMs, kind, target, byMs };
    }
    case "split":
      return { atMs, kind, group, ms };
    case "bridge":
      return { atMs, kind, target, group, ms };
    case "slow":
      return { atMs, kind, target, byMs: Math.round(random.around(80)), ms };
    case "damage":
      return {
        atMs,
        kind,
        target,
        how: random.pick(["flipped bits", "flipped bits", "lost middle", "lost tail"]),
      };
    case "members": {
      const drawn = Array.from({ length: random.pick([1, 2, 2, 3]) }, () => random.pick(MEMBERS_CHANGES));
      const changes = random.chance(0.3) ? drawn.map(() => random.pick(["add", "replace"] as const)) : drawn;
      const afterMs = random.around(random.pick([1, 5, 20, 100]));
      const how = random.pick(["split", "kill"] as const);
      const blow = random.chance(0.7) ? { how, afterMs, ms } : null;
      const timeoutMs = random.pick([500, 3_000, 5_000]);
      return { atMs, kind, changes, pick: random.below(1_000), timeoutMs, blow };
    }
    case "transfer":
      return { atMs, kind };
    case "burst": {
      const overMs = random.pick([5, 100, 1_000]);
      const cutOffMs = random.chance(0.6) ? Math.round(random.between(500, 3_000)) : null;
      return { atMs, kind, commands: random.pick([20, 40, 60]), overMs, cutOffMs };
    }
    case "depose": {
      const byMs = Math.round(random.between(100, 900));
      const transferAfterMs = Math.round(byMs * random.pick([0, 0.5, 1.2]));
      return { atMs, kind, byMs, transferAfterMs, ms: transferAfterMs + 3 * byMs };
    }
    case "relapse": {
      const byMs = Math.round(random.between(20, 150));
      return { atMs, kind, byMs, ms: 20 * byMs };
    }
    case "reset":
    case "error":
      return { atMs, kind, target };
    case "pause":
    case "hang":
    case "full":
    case "put back":
      return { atMs, kind, target, ms };
  }
}

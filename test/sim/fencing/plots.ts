import type { Random } from "../random.ts";
import type { Fault } from "./faults.ts";
import { FAULT_MS_MAX } from "./faults.ts";

type Strikes = Fault["strikes"];

/**
 * A series of faults aimed at one node that runs something, with further faults that strike the node, the leader and
 * others.
 */
export function plotOf(random: Random, size: number, startsAtMs: number): readonly Fault[] {
  const ids = Array.from({ length: size }, (_, id) => id);
  const ms = (low: number, high: number): number => Math.round(random.between(low, high));
  const at = (afterMs: number, ...strikes: Strikes): Fault => ({ atMs: startsAtMs + afterMs, strikes });
  const on = (moment: NonNullable<Fault["on"]>, ...strikes: Strikes): Fault => ({
    atMs: startsAtMs + 1,
    on: moment,
    strikes,
  });
  const isolated = { kind: "cut", whom: "victim", from: "all", ways: "both", ms: FAULT_MS_MAX } as const;
  const unled = { kind: "cut", whom: "victim", from: "leader", ways: "both", ms: FAULT_MS_MAX } as const;
  const members = ids.filter(() => random.chance(0.6));
  const otherWitnesses = { kind: "witnesses", members: members.length === 0 ? [0] : members } as const;

  /** Each of these leads to some counterexamples in docs/internals/fencing.md. */
  const plots = {
    /** The victim moves from some witnesses to others, and one that holds it fails while the leader asks. */
    moves: () => {
      const fails = { kind: "power", ms: ms(6_000, 9_000), toldAfterMs: 1 } as const;
      const restarts = { kind: "restart", ms: 100 } as const;
      const holder = { whom: "holder", ...random.pick([fails, restarts]) } as const;
      return [at(1, { kind: "shift" }), on("question", holder)];
    },
    /**
     * A witness that holds the victim stalls before it reads the question, and the victim moves on to others. The
     * leader may sleep meanwhile.
     */
    lateTestimony: () => {
      const stalledMs = ms(6_000, 9_000);
      const movesOn = [
        { kind: "halt", whom: "holder", ms: stalledMs },
        { kind: "mend", but: "leader" },
        unled,
      ] as const;
      const sleeps = { kind: "sleep", whom: "leader", ms: stalledMs } as const;
      const asked = on("question", ...movesOn, ...(random.chance(0.5) ? [sleeps] : []));
      return [at(1, { kind: "shift" }), { ...asked, atMs: startsAtMs + ms(6_000, 9_500) }];
    },
    /** A witness that is known to be dead returns where the leader cannot see it. */
    deadWitness: () => {
      const friends = random.shuffled(ids).slice(0, Math.floor(size / 2));
      const witness = friends[0] ?? 0;
      return [
        at(1, { ...unled, whom: witness }),
        at(2, { kind: "power", whom: witness, ms: ms(5_000, 7_000), toldAfterMs: 1 }),
        at(7_500, { ...isolated, but: friends }),
      ];
    },
    /**
     * The only daemon that the victim reaches, perhaps the leader, stalls. When it continues, it finds the victim's
     * messages.
     */
    oneFriend: () => {
      const friend = random.pick(["leader", "leader", random.pick(ids)] as const);
      return [
        at(1, { ...isolated, but: [friend] }),
        at(ms(6_000, 12_000), { kind: "halt", whom: friend, ms: ms(3_000, 7_000) }),
      ];
    },
    /** The leader loses contact with the victim before the others do. */
    fades: () => [at(1, unled), at(ms(500, 7_000), isolated)],
    /** When the victim continues after a stall, it finds late answers and gets no others. */
    lateAnswers: () => [at(1, { kind: "halt", whom: "victim", ms: ms(4_000, 6_000) }), at(1_000, isolated)],
    /** When the victim continues after a stall, it finds its orders. */
    lateOrders: () => {
      const stalledMs = random.pick([ms(7_000, 10_000), ms(10_000, 14_000)]);
      return [
        on("placed", { kind: "halt", whom: "victim", ms: stalledMs }),
        { ...on("placed", { ...unled, ms: random.pick([5_000, FAULT_MS_MAX]) }), afterMs: 500 },
      ];
    },
    /** The victim does not get its orders. */
    noOrders: () => [on("placed", { ...isolated, ms: ms(6_000, 16_000) })],
    /** The witnesses change while the victim cannot reach the leader. */
    oldWitnesses: () => [at(1, { kind: "shift" }), at(1_000, otherWitnesses)],
    /** The witnesses change, and the victim's daemon restarts. */
    newWitnesses: () => [
      at(1, otherWitnesses),
      on("retired", { kind: "restart", whom: "victim", ms: 1 }, { kind: "shift" }),
    ],
    /**
     * The witnesses change while the victim is lost. When it returns, it reaches only the leader, and then the old
     * witnesses.
     */
    missedWitnesses: () => [
      at(1, { ...isolated, ms: 14_000 }),
      at(8_000, otherWitnesses),
      at(14_000, { ...isolated, but: ["leader"], ms: 6_000 }),
      at(20_000, { kind: "shift" }),
    ],
    /** The leader can call the victim, but the victim cannot call the leader. */
    unheardCalls: () => [at(1, { ...unled, ways: "calls" })],
    /** The lead moves while the victim is declared lost, and the victim returns to the next leader. */
    inheritedExpiry: () => [
      at(1, isolated),
      on("expiry", { kind: "slow disks", ms: ms(2_000, 6_000) }, { kind: "shift" }, { kind: "mend" }),
    ],
    /** The victim returns while the end of its wait is being committed. */
    lateGiveUp: () => [
      at(1, isolated),
      on("give-up", { kind: "slow disks", ms: ms(3_000, 8_000) }, { kind: "mend" }),
    ],
    /** The victim returns and resumes. Then another machine reboots, which may break its gang. */
    resumes: () => [
      at(1, { ...isolated, ms: ms(10_000, 12_000) }),
      at(15_000, { kind: "power", whom: random.pick(ids), ms: 1, toldAfterMs: null }),
    ],
    /** A machine is the only witness for a while. It is cut off once others are witnesses again. */
    onlyWitness: () => {
      const only = random.pick(ids);
      return [
        at(1, { kind: "witnesses", members: [only] }),
        at(5_000, { kind: "witnesses", members: ids }),
        at(ms(5_000, 9_000), { ...isolated, whom: only, ms: 12_000 }),
      ];
    },
    /** One of the other machines stops being a witness, then leaves the mesh. */
    leaves: () => [
      at(1, { kind: "witnesses", members: ids.slice(0, -1) }),
      on("retired", { kind: "leave", whom: size - 1 }, { kind: "shift" }),
    ],
  } as const satisfies Record<string, () => readonly Fault[]>;

  /** The victim returns while its expiry is being committed. The leader may be deposed, or the machine restarted. */
  const comesBack = on(
    "expiry",
    { kind: "slow disks", ms: ms(3_000, 8_000) },
    { kind: "mend" },
    ...random.pick<Strikes>([
      [],
      [{ ...isolated, whom: "leader", ms: 8_000 }],
      [{ kind: "power", whom: "victim", ms: 1, toldAfterMs: null }],
    ]),
  );
  const strikes = Array.from({ length: random.pick([0, 0, 1, 3]) }, () => {
    const whom = random.pick(["victim", "leader", random.pick(ids)] as const);
    const afterMs = ms(0, FAULT_MS_MAX);
    const forMs = ms(0, FAULT_MS_MAX - afterMs);
    const strike = random.pick<Strikes[number]>([
      { ...isolated, whom, ways: random.pick(["both", "in", "out"]), ms: forMs },
      { kind: "halt", whom, ms: forMs },
      { kind: "sleep", whom, ms: forMs },
      { kind: "restart", whom, ms: ms(0, 3_000) },
      { kind: "power", whom, ms: forMs, toldAfterMs: random.pick([null, ms(0, forMs)]) },
      otherWitnesses,
    ]);
    return at(afterMs, strike);
  });
  return [
    at(0, { kind: "aim", at: random.below(size) }),
    ...random.pick(Object.values(plots))(),
    ...(random.chance(0.6) ? [comesBack] : []),
    ...strikes,
  ];
}

import type { Mutant } from "./mutant.ts";

const MODEL = "test/sim/fencing";

/** Each sentence of docs/internals/fencing.md, got wrong in the model. The number is that of the statement. */
export const FENCING_MUTANTS: readonly Mutant[] = [
  rule("1a", "lateAnswers", "a hold counts from its receipt", "node.ts", [
    "() => this.lease.held(witness, sentMs)",
    "() => this.lease.held(witness, this.#nowMs)",
  ]),
  rule("1b", "lateAnswers", "a renewal counts from its acknowledgement", "node.ts", [
    "this.lease.acknowledged(renewal.sentMs)",
    "this.lease.acknowledged(this.#nowMs)",
  ]),
  rule("2a", "moves", "half of the witnesses hold a node", "lease.ts", [
    "Math.floor(members.length / 2)",
    "Math.ceil(members.length / 2) - 1",
  ]),
  rule("2b", "moves", "the newest hold counts, not the oldest of a majority", "lease.ts", [
    "newestFirst[Math.floor(members.length / 2)]",
    "newestFirst[0]",
  ]),
  rule("2c", "moves", "a witness does not hold itself", "node.ts", ["this.lease.held(id, sentMs);", ""]),
  rule("3", "lateOrders", "holds begin a lease", "lease.ts", [
    "if (nowMs < this.#deadlineMs)",
    "if (nowMs > 0)",
  ]),
  rule("4", "fades", "deadlines are of a clock that stands still while the machine sleeps", "machine.ts", [
    "return (this.#timeline.nowMs - this.#bootedAtMs) * this.rate;",
    "return (this.#timeline.nowMs - this.#bootedAtMs - this.#sleptMs) * this.rate;",
  ]),
  rule("5a", "lateOrders", "ranks start without a deadline ahead", "node.ts", [
    "else if (this.#nowMs < this.lease.deadlineMs) this",
    "else this",
  ]),
  rule("5b", "lateOrders", "an order outlives its session", "node.ts", [
    "this.#orders === null || this.#orders.session !== this.#session",
    "this.#orders === null",
  ]),
  rule("6", "moves", "a witness forgets its answers when it starts again", "witness.ts", [
    "?? this.#startedAtMs",
    "?? this.#startedAtMs - 1e6",
  ]),
  rule("7", "deadWitness", "a witness answers before it is welcomed", "witness.ts", [
    "if (this.#welcomedIn !== this.#machine.boot) return false;",
    "",
  ]),
  rule("8a", "inheritedExpiry", "a leader acknowledges before it knows all that is committed", "leader.ts", [
    "    raft.elect(term);",
    "    this.#state = raft.newest; raft.elect(term);",
  ]),
  rule("8b", "oneFriend", "a renewal is acknowledged without a confirmed round", "leader.ts", [
    "    this.afterNextRound(() => {\n      const present",
    "    this.#after(0, () => {\n      const present",
  ]),
  rule("8c", "oneFriend", "a renewal is acknowledged with a round begun before it arrived", "leader.ts", [
    "    this.afterNextRound(() => {\n      const present",
    "    this.#after(this.#round, () => {\n      const present",
  ]),
  rule(
    "9",
    "oneFriend",
    "a new leader does not wait for what an earlier one has acknowledged",
    "expiry-detector.ts",
    ["Math.max(this.#heardAtMs.get(session) ?? 0, this.#electedAtMs)", "this.#heardAtMs.get(session) ?? 0"],
  ),
  rule(
    "10a",
    "lateTestimony",
    "a witness's silence counts from its answer, not from the question",
    "expiry-detector.ts",
    ["DRIFT * (LEASE_MS + sinceMs)", "DRIFT * (LEASE_MS + 0 * sinceMs)"],
  ),
  rule(
    "10b",
    "lateTestimony",
    "the leader's sleep is not counted as time since the question",
    "expiry-detector.ts",
    ["this.#daemon.machine.bootMs - askedAtMs.boot", "this.#nowMs - askedAtMs.monotonic"],
  ),
  rule("10c", "fades", "clocks that differ are not allowed for", "expiry-detector.ts", [
    "DRIFT * (LEASE_MS + sinceMs)",
    "LEASE_MS + sinceMs",
  ]),
  rule(
    "10d",
    "moves",
    "answers to several questions are added up",
    "expiry-detector.ts",
    ["  #nextQuestionMs = 0;", "  #nextQuestionMs = 0;\n  readonly #said = new Map();"],
    [
      "    this.#leaselessAtMs.delete(session);",
      "    this.#leaselessAtMs.delete(session);\n    this.#said.delete(session);",
    ],
    [
      "    const silent = question.silent.get(session) ?? new Set();",
      "    const silent = this.#said.get(session) ?? question.silent.get(session);\n    this.#said.set(session, silent);",
    ],
  ),
  rule("10e", "unheardCalls", "a node testifies against itself", "expiry-detector.ts", [
    "witness !== node && silentMs",
    "silentMs",
  ]),
  rule("11", "moves", "fewer than half of the witnesses are enough", "expiry-detector.ts", [
    ".length >= members.length",
    ".length >= members.length - 1",
  ]),
  rule("12a", "fades", "the shims get no time to freeze", "expiry-detector.ts", [">= KILL_MS", ">= 0"]),
  rule("12b", "noOrders", "the expiry of a deposed leader is handed to the next one", "raft.ts", [
    "if (term === this.#term)",
    'if (term === this.#term || command.kind === "expire")',
  ]),
  rule("12c", "noOrders", "an expiry names no session", "state.ts", [
    " || known.session !== command.session",
    "",
  ]),
  rule("13", "fades", "a renewal is acknowledged after the expiry was proposed", "leader.ts", [
    " || this.#expiry.isExpiring(session)",
    "",
  ]),
  rule("14", "moves", "the next attempt waits for one node of the old one", "state.ts", [
    "parts: parts.every(",
    "parts: parts.some(",
  ]),
  rule("15a", "oldWitnesses", "the witnesses change in one step", "state.ts", [
    "sets: [present, {",
    "sets: [{",
  ]),
  rule("15b", "newWitnesses", "the witnesses on which a node relies are not on its disk", "lease.ts", [
    "this.#kept = set;",
    "this.#kept = this.#relied;",
  ]),
  rule("15c", "missedWitnesses", "a new session goes on with the witnesses of the old one", "lease.ts", [
    "if (isWelcome) this.#rely(set);\n    else this",
    "this",
  ]),
  rule("16", "moves", "a dead witness testifies at once", "expiry-detector.ts", [
    "sinceMs >= DRIFT * LEASE_MS);",
    "sinceMs >= 0);",
  ]),
  rule("17", "fades", "a new lease thaws a rank without an order", "node.ts", [
    "ranks.filter(({ deadlineMs }) => deadlineMs > this.#nowMs)",
    "ranks",
  ]),
  rule("18", "lateGiveUp", "a part is given up although its node is back", "state.ts", [
    'lost?.kind !== "lost" || lost.session !== command.session',
    "lost === undefined",
  ]),
  rule("19", "resumes", "the old expiry still counts as proof after a resume", "state.ts", [
    "({ ...part, session, isPaused: false })",
    "({ ...part, session })",
  ]),
  rule("20", "fades", "a rank that was given up is thawed before it is killed", "node.ts", [
    "    part.rank?.kill();",
    "    if (part.rank !== null) this.#giveLease(part.rank);\n    part.rank?.kill();",
  ]),
  rule(
    "21",
    "onlyWitness",
    "a node that was the only witness does not fence again",
    "node.ts",
    ["Infinity : this.lease.deadlineMs;", "Infinity : Math.max(rank.deadlineMs, this.lease.deadlineMs);"],
    ["this.#mayBeUnfenced && !this.#isOnlyWitness ? 0 : ", ""],
  ),
];

/** The seeds keep to the plot that leads to the counterexample. */
function rule(
  number: string,
  plot: string,
  what: string,
  file: string,
  ...edits: readonly (readonly [string, string])[]
): Mutant {
  const inModel = edits.map(([find, put]) => ({ file: `${MODEL}/${file}`, find, put }));
  const all = "random.pick(Object.values(plots))";
  return {
    bug: `rule-${number}`,
    what,
    edits: [...inModel, { file: `${MODEL}/plots.ts`, find: all, put: `plots.${plot}` }],
  };
}

import { BILL_MUTANTS } from "./bill-mutants.ts";
import { CORE_MUTANTS } from "./core-mutants.ts";
import { FENCING_MUTANTS } from "./fencing-mutants.ts";
import { FILE_MUTANTS } from "./file-mutants.ts";
import { LOG_MUTANTS } from "./log-mutants.ts";
import { MESH_MUTANTS } from "./mesh-mutants.ts";
import type { Mutant } from "./mutant.ts";
import { PREEMPTION_MUTANTS } from "./preemption-mutants.ts";
import { RIGHTS_MUTANTS } from "./rights-mutants.ts";
import { YEAR_MUTANTS } from "./year-mutants.ts";
import { COMPONENT_MUTANTS } from "./component-mutants.ts";

const TICK =
  "    this.#stopTicks = this.#environment.every(timing.tickMs, () => {\n" +
  "      this.#environment.soon(() => {\n" +
  '        if (this.#phase !== "running") return;\n' +
  "        this.#ticks++;\n" +
  "        this.#loop.tick();\n" +
  "      });\n" +
  "    });";

const CLOCKED_TICK =
  "    let last = CLOCK.now();\n" +
  "    this.#stopTicks = this.#environment.every(timing.tickMs, () => {\n" +
  "      this.#environment.soon(() => {\n" +
  "        for (; CLOCK.now() - last >= timing.tickMs; last += timing.tickMs)\n" +
  '          if (this.#phase === "running") this.#loop.tick();\n' +
  "      });\n" +
  "    });";

/** Bugs of the driver, of the state machine, and of whom a member lets in or lets vote. */
const DRIVER_MUTANTS: readonly Mutant[] = [
  {
    bug: "unapplied-read",
    what: "a read does not wait until its index is applied",
    edits: [
      { file: "daemon/raft/read-rounds.ts", find: "      if (round.index <= index) for", put: "      for" },
      {
        file: "daemon/raft/read-rounds.ts",
        find: "this.#confirmed.filter((round) => round.index > index)",
        put: "this.#confirmed.filter((round) => round.index > index + 1_000_000)",
      },
    ],
  },
  {
    bug: "repeated-read-number",
    what: "a process numbers its reads as the one before it did, and takes the answers to those",
    edits: [
      {
        file: "daemon/raft/driver.ts",
        find: "nonce: this.#environment.randomBytes(READ_NONCE_BYTES),",
        put: "nonce: new Uint8Array(READ_NONCE_BYTES),",
      },
    ],
  },
  {
    bug: "hung-leader",
    what: "a leader whose disk hangs goes on leading",
    edits: [
      {
        file: "daemon/raft/log/write-timer.ts",
        find: "return this.#ticks >= this.#ticksMax;",
        put: "return false;",
      },
    ],
  },
  {
    bug: "dropped-vote",
    what: "a vote is stored and never sent, if its write has taken an election timeout",
    edits: [
      {
        file: "daemon/raft/raft-loop.ts",
        find: "this.#writer.enqueue(write);",
        put: "this.#writer.enqueue(Object.assign(write, { lateAt: this.#ticks + this.#options.timing.electionTicks }));",
      },
      {
        file: "daemon/raft/raft-loop.ts",
        find: "({ answers }) => answers)",
        put: '({ answers, lateAt }) => answers.filter(({ type }) => type !== "MsgVoteResp" || this.#ticks < lateAt))',
      },
    ],
  },
  {
    bug: "slow-counts-as-hung",
    what: "a disk that stays slow silences its member at each write",
    unitTests: "daemon/raft/log/write-timer.test.ts",
    edits: [{ file: "daemon/raft/log/write-timer.ts", find: "SLOWDOWN_MAX = 3;", put: "SLOWDOWN_MAX = 0;" }],
  },
  {
    bug: "abandoned-election",
    what: "a candidate does not wait for voters whose disks are slower than its own",
    edits: [{ file: "daemon/raft/pending-votes.ts", find: "awaitsOthers || this.own", put: "this.own" }],
  },
  {
    bug: "ticks-before-messages",
    what: "ticks are made up for by the clock, before what waited is read",
    edits: [
      {
        file: "daemon/raft/driver.ts",
        find: TICK,
        put:
          "    let last = performance.now();\n" +
          "    this.#stopTicks = this.#environment.every(timing.tickMs, () => {\n" +
          "      for (; performance.now() - last >= timing.tickMs; last += timing.tickMs)\n" +
          '        if (this.#phase === "running") this.#loop.tick();\n' +
          "    });",
      },
    ],
  },
  {
    bug: "ticks-after-messages",
    what: "ticks are made up for by the clock, after what waited is read",
    edits: [
      {
        file: "daemon/raft/driver.ts",
        find: TICK,
        put: CLOCKED_TICK.replaceAll("CLOCK", "performance"),
      },
    ],
  },
  {
    bug: "wall-clock-ticks",
    what: "ticks are counted by the wall clock",
    edits: [
      {
        file: "daemon/raft/driver.ts",
        find: TICK,
        put: CLOCKED_TICK.replaceAll("CLOCK", "Date"),
      },
    ],
  },
  {
    bug: "repeated-job",
    what: "a repeated request makes another job",
    edits: [
      {
        file: "state/apply/jobs.ts",
        find: "  if (known !== null) return",
        put: "  if (known !== null && known.id > 1_000_000) return",
      },
    ],
  },
  {
    bug: "impure-apply",
    what: "applying reads the clock",
    edits: [
      {
        file: "state/new-job.ts",
        find: "submittedAt: at",
        put: "submittedAt: performance.now()",
      },
    ],
  },
  {
    bug: "early-voter",
    what: "a learner becomes a voter before it has the log",
    edits: [
      {
        file: "daemon/voters/members.ts",
        find: "  return match > 0 && match + ENTRIES_BEHIND_MAX >= lastIndex;",
        put: "  return match + lastIndex > 0;",
      },
    ],
  },
  {
    bug: "even-voters",
    what: "even numbers of voters",
    edits: [
      {
        file: "daemon/voters/wanted-voters.ts",
        find: "  const seats = steady >= 5 ? 5 : candidates.length >= 3 ? 3 : 1;",
        put: "  const seats = steady >= 5 ? 5 : candidates.length;",
      },
    ],
  },
  {
    bug: "forgetful-store",
    what: "a store that has forgotten what it promised is let in",
    edits: [
      {
        file: "daemon/raft/peers/peer-identity.ts",
        find: "  if (found >= known.batch) return null;",
        put: "  if (found >= 0) return null;",
      },
      {
        file: "daemon/raft/peers/peer-identity.ts",
        find: "  if (lastIndex < local.counted) {",
        put: "  if (lastIndex < 0) {",
      },
    ],
  },
];

/** By the simulator that looks for them; those of the replicas in the order of the list. */
export const MUTANTS: Readonly<
  Record<"replicas" | "mesh" | "machines" | "waiting" | "fencing" | "year", readonly Mutant[]>
> = {
  replicas: [...CORE_MUTANTS, ...LOG_MUTANTS, ...DRIVER_MUTANTS].toSorted((a, b) =>
    a.bug.localeCompare(b.bug, "en", { numeric: true }),
  ),
  mesh: [...MESH_MUTANTS, ...PREEMPTION_MUTANTS, ...FILE_MUTANTS, ...RIGHTS_MUTANTS],
  machines: BILL_MUTANTS,
  waiting: COMPONENT_MUTANTS,
  fencing: FENCING_MUTANTS,
  year: YEAR_MUTANTS,
};

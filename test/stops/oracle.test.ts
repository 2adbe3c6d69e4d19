import { expect, it } from "vitest";
import type { Row } from "./columns.ts";
import { findFaults, type Observation } from "./oracle.ts";
import { LAST_STEP, type Entry } from "./program.ts";
import { USUAL } from "./table.ts";

const NEWER = "there is a newer snapshot: --resume-from 7@1";
const LOST = { reason: "preempted; 8s of work was not saved", warnings: [NEWER] };
const GUESSED = { reason: "preempted; it declared no save in its last 9s", isDeclared: false };
const KILLED = { ending: "killed" } as const;
const UNMARKED = { marks: "file at periodic saves" } as const;

/** The program saves step 10, is stopped at step 15, and saves step 16 or half of it. Then it loads that. */
function check(
  row: Partial<Row>,
  [weights, step]: readonly [number, number],
  seen: Partial<Observation> = {},
): readonly string[] {
  const entry = (run: number, event: Entry["event"], at: number, atMs: number, more = {}): Entry => ({
    run,
    rank: 0,
    event,
    step: at,
    weights: at,
    atMs,
    ...more,
  });
  const journal = [
    entry(1, "started", 0, 0),
    entry(1, "half", 10, 900),
    entry(1, "saved", 10, 1_000, { isPeriodic: true }),
    ...(row.moment === "later phase" ? [entry(1, "answered", 10, 1_100)] : []),
    entry(1, "stepped", 15, 5_000),
    entry(1, "stepped", 16, 9_500),
    entry(1, "half", 16, 9_600),
    ...(row.ending === undefined ? [entry(1, "saved", 16, 9_700, { isPeriodic: false })] : []),
    entry(2, "started", step, 20_000, { weights }),
    entry(2, "finished", LAST_STEP, 21_000, { weights: LAST_STEP + weights - step }),
  ];
  return findFaults({
    row: { ...USUAL, ...row },
    journal,
    hasNextRunEarly: false,
    jobId: 7,
    causedAtMs: 9_000,
    endedAtMs: 11_000,
    graceMs: 30_000,
    reason: "preempted; no work was lost",
    hasFailed: false,
    isDeclared: true,
    warnings: [],
    finalState: "succeeded",
    ...seen,
  }).map(({ kind }) => kind);
}

it("a good save loses no step, and its stop ends before the grace period", () => {
  expect(check({}, [16, 16])).toEqual([]);
  expect(check({}, [10, 10], LOST)).toEqual(["save lost", "wrong label"]);
  expect(check({}, [16, 16], { endedAtMs: 39_000 })).toEqual(["slow stop"]);
  expect(check({ ending: "well" }, [10, 10], LOST)).toEqual(["save lost"]);
});

it("a job that marks goes back to its mark after a cut save, and is told", () => {
  expect(check(KILLED, [10, 10], LOST)).toEqual([]);
  expect(check(KILLED, [10, 10], { ...LOST, warnings: [] })).toEqual(["not told"]);
  expect(check(KILLED, [0, 0], { ...LOST, reason: "9s of work was not saved" })).toEqual(["save lost"]);
  expect(check(KILLED, [16, 10])).toEqual(["wrong result", "loss understated", "wrong label"]);
});

it.each([
  ["no work was lost", "loss understated"],
  ["6s of work was not saved", "loss understated"],
  ["job 8 takes its place", "not told"],
])("after a loss of 8 s, %j is a fault", (reason, kind) => {
  expect(check(KILLED, [10, 10], { ...LOST, reason })).toEqual([kind]);
});

it("only a trap that returns may run the next command early", () => {
  expect(check({}, [16, 16], { hasNextRunEarly: true })).toEqual(["ran early"]);
  expect(check({ start: "trap that returns" }, [16, 16], { hasNextRunEarly: true })).toEqual([]);
});

it("an unmarked save is due only if it was promised, and is declared below a trap only if the job has marked", () => {
  expect(check(UNMARKED, [10, 10], LOST)).toContain("save lost");
  expect(check({ ...UNMARKED, onStop: "saves" }, [10, 10], LOST)).toEqual([]);
  expect(check({ ...UNMARKED, start: "trap that exits" }, [10, 10], LOST)).toContain("save lost");
  expect(check({ marks: "none", start: "trap that exits" }, [16, 16], GUESSED)).toEqual([]);
});

it("the answers of a later phase are due, unless a save after them is cut", () => {
  const LATER = { moment: "later phase" } as const;
  expect(check(LATER, [16, 16])).toEqual(["work lost"]);
  expect(check({ ...LATER, ...KILLED }, [10, 10], LOST)).toEqual([]);
});

it("a job that never marks may load half a save, if that is called a guess", () => {
  const row = { ...KILLED, marks: "none" } as const;
  expect(check(row, [16, 10], GUESSED)).toEqual([]);
  expect(check(row, [16, 10], { ...GUESSED, isDeclared: true })).toEqual(["wrong label"]);
  expect(check(row, [16, 10], { ...GUESSED, reason: LOST.reason })).toEqual(["not told"]);
});

it("on shared storage, a job that marks is told the files of a cut save", () => {
  const row = { ...KILLED, storage: "shared storage" } as const;
  expect(check(row, [16, 10], { ...LOST, warnings: ["it wrote model-0.pt after its last mark"] })).toEqual(
    [],
  );
  expect(check(row, [16, 10], LOST)).toEqual(["not told"]);
});

it("a job that has written weights is requeued at its time limit, even if they are passed over", () => {
  const row = { cause: "time limit" } as const;
  expect(check(row, [16, 16], { hasFailed: true })).toEqual(["wrong outcome"]);
  expect(check({ ...row, ...KILLED }, [0, 0], LOST)).not.toContain("wrong outcome");
  expect(check({ ...row, ...KILLED }, [0, 0], { ...LOST, hasFailed: true })).toContain("wrong outcome");
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "../machine.ts";
import { check, type Rule } from "./checker.ts";
import {
  parseJournal,
  type Disturbance,
  type Entry,
  type History,
  type JobAccount,
  type Submission,
} from "./history.ts";
import { PLANTED_BUGS } from "./planted-bugs.ts";

/** A gang loses node b, and resumes on a and c. Then another user's job takes its GPU. */
const journal = parseJournal(`100 start 0 1 1 0 2 a 7001 GPU-a 1
100 start 0 1 1 1 2 b 7001 GPU-b 1
101 step 1 1 1 0 2 a 7001 GPU-a 1
101 save 1 1 1 0 2 a 7001 GPU-a 1
120 start 1 1 2 0 2 a 7001 GPU-a 1
120 start 1 1 2 1 2 c 7001 GPU-c 1
121 step 2 1 2 0 2 a 7001 GPU-a 1
122 step 3 1 2 0 2 a 7001 GPU-a 1
123 done 3 1 2 0 2 a 7001 GPU-a 1
123 done 3 1 2 1 2 c 7001 GPU-c 1
130 start 0 2 1 0 1 a 7002 GPU-a 1
131 done 0 2 1 0 1 a 7002 GPU-a 1
`);
const submit: Submission = {
  id: 1,
  name: "gang",
  user: "ada",
  features: [],
  jobs: 1,
  exitCode: 0,
  isCancelled: false,
};
const success = { number: 2, nodes: ["a", "c"], outcome: "succeeded", reason: "" };
const gang: JobAccount = {
  id: 1,
  submission: 1,
  state: "succeeded",
  exitCode: 0,
  reason: "",
  attempts: [{ number: 1, nodes: ["a", "b"], outcome: "retried", reason: "node b was lost" }, success],
};
const single: JobAccount = {
  ...gang,
  id: 2,
  submission: 2,
  attempts: [{ ...success, number: 1, nodes: ["a"] }],
};
const death: Disturbance = { kind: "power cut", nodes: ["b"], from: 101, to: 125, effect: "death" };
const sound: History = {
  minutes: 20,
  witnesses: ["a", "b", "c", "d", "e"],
  journal,
  submissions: [submit, { ...submit, id: 2, name: "single", user: "vera" }],
  jobs: [gang, single],
  disturbances: [death],
  replicated: { 1: 1 },
  ...followed("2\n", "3\n"),
  results: [{ name: "gang", text: "gang\n" }],
  prefetched: [],
  explanations: [{ subject: "b was lost", reason: "no heartbeat for 8.6 s" }],
  ...memoryBy((minute) => Math.min(40 + 10 * minute, 80)),
  errors: [],
  leftovers: [],
};
const zombie = inserted(10, "126 wait 0 1 1 1 2 b 7001 GPU-b 1");
const failure = inserted(4, "102 fail 1 1 1 0 2 a 7001 GPU-a 1");
const doubleUse = inserted(11, "130 wait 3 1 2 0 2 a 7001 GPU-a 1");

it.each<[string, Partial<History>]>([
  ["a gang that resumes after the death of a node", {}],
  ["memory that rises once", memoryBy((minute) => (minute < 13 ? 120 : 145))],
  [
    "a death before a paused node is back",
    {
      disturbances: [
        { ...death, effect: "loss", to: 106 },
        { ...death, from: 110 },
      ],
    },
  ],
  ["a rank that runs for a moment after a standstill", { ...zombie, ...fault({ effect: "standstill" }) }],
  ["two halves of a GPU", { journal: doubleUse.journal.map((entry) => ({ ...entry, gpuFraction: 0.5 })) }],
  ["an interruption without a majority of witnesses", fault({ nodes: ["c", "d", "e"] })],
  ["a restart after a fault that outlasts the wait", fault({ effect: "loss" })],
  [
    "a failure that is excused after a node's return",
    { ...failure, ...fault({ from: 50, to: 60, effect: "loss" }) },
  ],
  ["a log that is said to be lost after a fault", followed("2\n", null)],
])("the checker accepts %s", (_, change) => {
  expect(check({ ...sound, ...change })).toEqual([]);
});

it.each<[string, Rule, Partial<History>]>([
  ["a lost job", "submits", { jobs: [gang] }],
  ["a job that no submit got", "submits", { submissions: [submit] }],
  ["one number for two submits", "submits", { submissions: [...sound.submissions, submit] }],
  ["a run without jobs", "submits", { submissions: [], jobs: [], journal: [] }],
  ["a rank that starts twice", "gangs", inserted(2, "100 start 0 1 1 1 2 b 7001 GPU-b 1")],
  ["a start before all nodes are prepared", "gangs", inserted(1, "100 prepared 0 1 1 1 2 b 7001 GPU-b 1")],
  ["a rank that outlives its attempt", "attempts", zombie],
  [
    "a rank that runs long after a standstill",
    "attempts",
    { ...zombie, ...fault({ effect: "standstill", to: 120 }) },
  ],
  ["a GPU with two users", "gpus", doubleUse],
  ["an interruption without a fault", "survival", { disturbances: [] }],
  ["an interruption by a quick restart", "survival", fault({ effect: "silence" })],
  ["an interruption by the loss of other nodes", "survival", fault({ nodes: ["d", "e"] })],
  ["an interruption long after a fault", "survival", fault({ from: 50, to: 60 })],
  [
    "a failure that is excused long after a fault",
    "survival",
    { ...failure, ...fault({ from: 10, to: 20 }) },
  ],
  ["an interruption before a fault", "survival", fault({ from: 115 })],
  ["a restart although the node came back in time", "waits", fault({ effect: "loss", from: 101, to: 106 })],
  [
    "such a restart, although the node died later",
    "waits",
    {
      disturbances: [
        { ...death, effect: "loss", to: 106 },
        { ...death, from: 115 },
      ],
    },
  ],
  ["a wait without a reason", "explanations", { explanations: [{ subject: "job 2 waited", reason: "" }] }],
  [
    "a correct program that fails",
    "outcomes",
    { jobs: [{ ...gang, state: "failed", exitCode: 125 }, single] },
  ],
  ["a job that never ends", "outcomes", { jobs: [{ ...gang, state: "terminating" }, single] }],
  ["a job that nobody cancelled", "outcomes", { jobs: [{ ...gang, state: "cancelled" }, single] }],
  ["a success with a missing rank", "outcomes", { journal: journal.filter(({ node }) => node !== "c") }],
  [
    "a crash that counts as success",
    "outcomes",
    { submissions: sound.submissions.with(0, { ...submit, exitCode: 7 }) },
  ],
  ["a lost checkpoint", "checkpoints", { ...changed(({ at }) => at === 120, { step: 0 }), logs: [] }],
  ["an invented checkpoint", "checkpoints", changed(({ event }) => event === "save", { step: 9 })],
  [
    "ranks that resume differently",
    "checkpoints",
    { ...changed(({ node }) => node === "c", { step: 0 }), replicated: {} },
  ],
  ["an empty result", "results", { results: [{ name: "gang", text: "" }] }],
  ["a repeated line", "logs", followed("2\n", "2\n3\n")],
  ["a skipped line", "logs", followed("3\n")],
  ["a log that ends early", "logs", followed("2\n")],
  ["an empty log", "logs", followed()],
  ["two users in one account", "accounts", changed(({ job }) => job === 2, { uid: 7_001 })],
  ["a user with two accounts", "accounts", changed(({ node }) => node === "c", { uid: 7_003 })],
  ["a contributor as root", "accounts", changed(({ job }) => job === 2, { uid: 0 })],
  ["a leak of 3 MiB a minute", "memory", memoryBy((minute) => 60 + 3 * minute)],
  ["a leak after an early step", "memory", memoryBy((minute) => (minute < 8 ? 60 : 90) + 3 * minute)],
  ["a leak in steps", "memory", memoryBy((minute) => 60 + 30 * Math.floor(minute / 3))],
  ["a long run without a long-lived daemon", "memory", { memory: sound.memory.slice(0, 5) }],
  ["a crashed daemon", "errors", { errors: ["the daemon of a exited 1"] }],
  ["a forgotten process", "leftovers", { leftovers: ["a: process orted"] }],
])("the checker catches %s by the rule %s", (_, rule, change) => {
  expect(new Set(check({ ...sound, ...change }).map((violation) => violation.rule))).toEqual(new Set([rule]));
});

it.each(PLANTED_BUGS)("the bug $bug can be planted in today's code", ({ edits }) => {
  for (const { file, find } of edits)
    expect(readFileSync(join(repositoryRoot, file), "utf8").split(find)).toHaveLength(2);
});

function inserted(index: number, line: string): Pick<History, "journal"> {
  return { journal: journal.toSpliced(index, 0, ...parseJournal(`${line}\n`)) };
}

function changed(isChosen: (entry: Entry) => boolean, change: Partial<Entry>): Pick<History, "journal"> {
  return { journal: journal.map((entry) => (isChosen(entry) ? { ...entry, ...change } : entry)) };
}

function fault(change: Partial<Disturbance>): Pick<History, "disturbances"> {
  return { disturbances: [{ ...death, ...change }] };
}

function followed(...texts: readonly (string | null)[]): Pick<History, "logs"> {
  return { logs: [{ job: 1, pieces: texts.map((text) => ({ attempt: 2, rank: 0, text })) }] };
}

function memoryBy(mebibytes: (minute: number) => number): Pick<History, "memory"> {
  const minutes = Array.from({ length: 80 }, (_, quarter) => quarter / 4);
  return {
    memory: minutes.map((minute) => ({ at: 60 * minute, node: "a", pid: 9, mebibytes: mebibytes(minute) })),
  };
}

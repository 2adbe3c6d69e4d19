import { DEFAULT_POOL, poolId } from "../../../model/ids.ts";
import { indexSet } from "../../../model/index-set.ts";
import { requeueOf, type JobUpdate } from "../../../model/job/job-change.ts";
import { DEPENDENCY_RULES, PRIORITIES, type ArrayShape, type JobSpec } from "../../../model/job/job.ts";
import { PURGE_AFTER_MS } from "../../apply/purge.ts";
import {
  NODES,
  pickFrom,
  someJob,
  USERS,
  type Draw,
  type Fields,
  type Generators,
  someContent,
} from "./draw.fixture.ts";
import { drawSpec } from "./specs.fixture.ts";

const SWEEP = { name: "search", file: "", trials: 3, atOnce: 2 };
const RULES = {
  metric: { name: "loss", goal: "minimize" },
  earlyStopping: { firstRung: 1, divisor: 2 },
} as const;

const HUB_DATA = {
  name: "model",
  from: "hf://org/model",
  hub: { endpoint: "https://hub.example.com", commit: "c".repeat(40), key: "model", files: 1, bytes: 9 },
};

/** The commands that make, change and remove jobs and sweeps. */
export const JOB_GENERATORS = {
  submitJob: {
    weight: 20,
    make: (draw) => {
      const { at, a, b, c, d } = draw;
      const spec: JobSpec = {
        ...drawSpec(draw),
        ...drawTies(draw),
        ...(c % 20 === 3 && { data: [HUB_DATA] }),
        ...(c % 5 === 1 && { deadline: at + (a % 50) * 1_000 }),
      };
      return {
        requestId: `request-${a % 40}`,
        spec,
        ...(d % 4 === 0 && { array: arrayOf(a, b) }),
        submittedBy: pickFrom(USERS, b + d),
      };
    },
  },
  cancelJob: {
    weight: 5,
    make: ({ state, requestId, by, a }) => ({ requestId, by, job: someJob(state, a) }),
  },
  changeJob: {
    weight: 24,
    make: (draw) => ({ requestId: draw.requestId, by: draw.by, ...drawChange(draw) }),
  },
  beginDue: { weight: 3, make: () => ({}) },
  noteDownload: {
    weight: 3,
    make: ({ a }) => ({ key: HUB_DATA.hub.key, content: a % 4 === 0 ? null : someContent(0) }),
  },
  failDownload: {
    make: ({ state, a }) => ({ job: someJob(state, a, state.waitingWithHubData()), reason: "gated" }),
  },
  cancelLate: { weight: 3, make: () => ({}) },
  noteDiskSpace: {
    weight: 2,
    make: ({ a, b }) => ({ node: pickFrom(NODES, a), bytes: b % 200 }),
  },
  failForSpace: {
    weight: 3,
    make: ({ state, a }) => {
      const job = someJob(state, a, [...state.jobsShortOfSpace()]);
      return { job, attempt: state.job(job)?.attempts ?? 0 };
    },
  },
  leaveSpot: {
    weight: 3,
    make: ({ state, a }) => {
      const onSpot = [...state.queuedJobs()].filter(({ spec }) => spec.prefersSpot);
      return { job: someJob(state, a, onSpot), reason: "waited" };
    },
  },
  removeJobs: {
    weight: 8,
    make: ({ state, requestId, by, a }) => ({ requestId, by, jobs: [someJob(state, a)] }),
  },
  purgeJobs: {
    weight: 2,
    make: ({ state, at, wrong }) => ({
      at: wrong ? at : at + PURGE_AFTER_MS,
      jobs: [...state.jobNumbers(), ...state.sweeps.keys()],
    }),
  },
  submitSweep: {
    weight: 3,
    make: ({ requestId, a }) => ({
      requestId,
      submittedBy: pickFrom(USERS, a),
      sweep: { ...SWEEP, ...RULES },
    }),
  },
  submitTrial: {
    weight: 6,
    make: (draw) => {
      const sweep = someJob(draw.state, draw.a, draw.state.sweeps.values());
      const { again = [], next = 0, metric } = draw.state.sweeps.get(sweep) ?? {};
      const trial = { sweep, index: again[0]?.first ?? next, parameters: {}, ...(metric && RULES) };
      return { spec: { ...drawSpec(draw), trial } };
    },
  },
  stopSweep: {
    make: ({ state, requestId, by, a }) => ({
      requestId,
      by,
      sweep: someJob(state, a, state.sweeps.values()),
    }),
  },
  resubmitSweep: {
    weight: 8,
    make: ({ state, requestId, a }) => ({ requestId, sweep: someJob(state, a, state.sweeps.values()) }),
  },
} satisfies Partial<Generators>;

/** A new job may wait for others, read their output, or resume from them. */
function drawTies({ state, b, d }: Draw): Partial<JobSpec> {
  const rules = DEPENDENCY_RULES.filter((rule) => rule !== "aftercorr" && rule !== "ready");
  if (d % 5 === 1)
    return { after: [b, d].map((pick) => ({ rule: pickFrom(rules, pick), job: someJob(state, pick) })) };
  if (d % 20 === 4)
    return {
      after: [b, d].map((pick) => ({ rule: "aftercorr", job: someJob(state, pick, state.arrays()) })),
    };
  if (d % 20 === 5) return { singleton: true };
  if (d % 10 === 7) return { ready: "port" };
  const servers = [...state.activeJobs()].filter(({ spec }) => spec.ready !== undefined);
  if (d % 10 >= 8 && servers.length > 0)
    return { after: [{ rule: "ready", job: someJob(state, b, servers) }] };
  const job = someJob(state, b);
  if (d % 20 === 2) return { after: [{ rule: "afterok", job }], inputsFrom: [job] };
  if (d % 20 === 3) return { resumes: { job, first: job } };
  return {};
}

function arrayOf(a: number, b: number): ArrayShape {
  const indexes = indexSet([0, 1, 2, 5, 7].slice(a % 5));
  return { indexes, atOnce: b % 3 === 0 ? null : b % 3 };
}

function drawChange({ cluster, state, at, a, b, c, d }: Draw): Pick<Fields<"changeJob">, "job" | "change"> {
  const job = someJob(state, a);
  const updates: readonly JobUpdate[] = [
    { priority: pickFrom(PRIORITIES, c) },
    { maxRunSeconds: c % 4 === 0 ? null : 1 + (c % 60) },
    { name: pickFrom(["train", "score"], c) },
    { pool: c % 3 === 0 ? poolId("other") : DEFAULT_POOL },
    { begin: at + (c % 5) * 1_000 },
  ];
  switch (d % 6) {
    case 0:
      return { job, change: { kind: "hold" } };
    case 1:
      return { job: state.jobs.values().find(({ held }) => held)?.id ?? job, change: { kind: "release" } };
    case 2:
      return { job, change: requeueOf(state.job(job) && cluster.job(job), b % 5 === 0) };
    default:
      return { job, change: { kind: "update", update: pickFrom(updates, b) } };
  }
}

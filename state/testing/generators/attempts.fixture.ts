import { jobId, nodeId } from "../../../model/ids.ts";
import { SNAPSHOT_KINDS } from "../../../model/job/checkpoint.ts";
import { endedAttempts, type JobRecord, type JobState, type ReportedExit } from "../../../model/job/job.ts";
import type { PartReport } from "../../../model/job/part-report.ts";
import { nextExportTask } from "../../files/exports.ts";
import { nodeToLeave } from "../../nodes/drain.ts";
import { testExit } from "../cluster.fixture.ts";
import {
  GUEST,
  NODES,
  pickFrom,
  pickIfAny,
  someContent,
  someJob,
  type Draw,
  type Fields,
  type Generators,
} from "./draw.fixture.ts";
import { defined } from "../../../model/defined.ts";
import { BUCKET } from "./specs.fixture.ts";

/** The commands about attempts and their files. Those that move a job forward are the most frequent of all. */
export const ATTEMPT_GENERATORS = {
  placeGang: { weight: 44, make: drawPlacement },
  makeRoom: { weight: 10, make: drawPreemption },
  reportPart: { weight: 100, make: drawReport },
  startGang: { weight: 24, make: (draw) => someAttempt(draw, draw.state.preparedJobs()) },
  moveGang: {
    weight: 5,
    make: (draw) => {
      const { state, at, d } = draw;
      const leaving = [...state.activeJobs()].filter((job) => nodeToLeave(state, job, at) !== null);
      return { ...someAttempt(draw, leaving), ...(d % 4 === 0 && { up: true }) };
    },
  },
  endOverdue: {
    weight: 12,
    make: (draw) => ({
      ...someAttempt(draw, draw.state.limitedJobs()),
      ...(draw.b % 2 === 0 && { withNotice: true }),
    }),
  },
  noteHang: { weight: 3, make: (draw) => ({ ...someAttempt(draw), since: draw.at - 1_000 }) },
  noteReadiness: {
    weight: 12,
    make: (draw) => {
      const servers = [...draw.state.activeJobs()].filter(({ spec }) => spec.ready !== undefined);
      return { ...someAttempt(draw, servers), ...(draw.b % 5 === 0 && { failure: "nothing listens" }) };
    },
  },
  noteIdle: {
    weight: 4,
    make: (draw) => {
      const { at, b } = draw;
      return {
        ...someAttempt(draw),
        warning: b % 3 === 2 ? null : { since: at - 1_000, endsAt: at + (b % 3) * 1_000 },
      };
    },
  },
  noteExecSession: {
    weight: 8,
    make: (draw) => {
      const running = [...draw.state.activeJobs()].filter(({ state }) => state.kind === "running");
      return { ...someAttempt(draw, running), isOpen: draw.b % 2 === 0 };
    },
  },
  testResume: {
    weight: 8,
    make: (draw) => {
      const running = [...draw.state.activeJobs()].filter(({ state }) => state.kind === "running");
      return { ...someAttempt(draw, running), requestId: draw.requestId, by: draw.by };
    },
  },
  noteRungs: {
    weight: 3,
    make: (draw) => ({ ...someAttempt(draw), reading: { rungs: [draw.b, draw.d].map(String) } }),
  },
  noteCheckpoint: { weight: 12, make: drawCheckpoint },
  noteExport: {
    weight: 6,
    make: ({ state, at, a, b, d }) => {
      const job = pickIfAny(state.files.exporting.values(), a);
      const task = job && nextExportTask(state, job, at);
      const isPermanent = d % 3 > 0;
      return {
        job: job?.id ?? someJob(state, a),
        folder: "train",
        task: task ?? { kind: "check" },
        ...(b % 4 === 3 && {
          failure: { message: "no access", isDenied: d % 2 === 0, ...(isPermanent && { isPermanent }) },
        }),
        ...defined({ revision: job && state.files.exports.get(job.id)?.revision }),
      };
    },
  },
  setExport: {
    weight: 2,
    make: ({ state, requestId, a, b, d }) => {
      const target = {
        bucket: { ...BUCKET, source: pickFrom(["models", "other"], d) },
        everySeconds: 0,
        merge: false,
      };
      return { requestId, job: someJob(state, a), ...(b % 3 > 0 && { added: { target, by: "ann" } }) };
    },
  },
  noteResultCopy: {
    weight: 3,
    make: ({ state, a, b, d }) => {
      const job = pickIfAny(
        state.jobs.values().filter(({ attempts }) => attempts > 0),
        a,
      );
      const attempt = job && endedAttempts(job).at(-1);
      const node = pickFrom(attempt?.nodes ?? NODES, b);
      return {
        part: {
          job: job?.id ?? jobId(1),
          attempt: attempt?.number ?? 1,
          node,
          holders: [pickFrom(NODES, d)],
        },
      };
    },
  },
  noteCopies: {
    weight: 3,
    make: ({ state, a, b, d }) => ({
      changes: [{ id: someContent(a).id, node: pickFrom(NODES, b), isThere: d % 2 === 0 }],
      ...(state.nodes.get(GUEST)?.leaving && { emptied: GUEST }),
    }),
  },
} satisfies Partial<Generators>;

function someAttempt({ state, wrong, a }: Draw, preferred: Iterable<JobRecord> = state.activeJobs()) {
  const job = someJob(state, a, preferred);
  const attempt = state.jobs.get(job)?.attempts ?? 1;
  return { job, attempt: wrong ? attempt + 1 : attempt };
}

function drawCheckpoint(draw: Draw): Fields<"noteCheckpoint"> {
  const { state, at, b, c, d } = draw;
  const { job, attempt } = someAttempt(draw);
  const step = { name: String(at), at, attempt, parts: [someContent(b)] };
  if (d % 5 === 0) return { job };
  if (d % 10 === 6)
    return {
      job,
      folderWarning: { kind: pickFrom(["unreadable", "locked"] as const, b), attempt, text: "a file" },
    };
  if (d % 5 === 1)
    return {
      job,
      change: { kind: pickFrom(["problem", "damaged"] as const, b), attempt, problem: "cut off" },
    };
  if (d % 10 === 2) return { job, change: { kind: "unread", attempt } };
  if (d % 20 === 3) return { job, change: { kind: "hold", from: 1 + (b % 3), until: at + 60_000 } };
  if (d % 10 === 7) {
    const markedAt = state.liveJob(job)?.mark?.at ?? at;
    return { job, change: { kind: "passed", attempt, markedAt, why: "it has begun another save" } };
  }
  const declaration = pickFrom([{}, { declaredAt: at }, { declaredAt: at, onNotice: true }] as const, c);
  return {
    job,
    step: {
      ...step,
      ...declaration,
      snapshot: { generation: state.version, kind: pickFrom(SNAPSHOT_KINDS, b) },
    },
  };
}

function drawPlacement({ cluster, a, b, c }: Draw): Fields<"placeGang"> {
  const job = someJob(cluster.state, a, cluster.state.queuedJobs());
  const known = cluster.state.job(job);
  if (known === undefined) {
    const launch = { rendezvousPort: 29_400, token: "secret" };
    return { job, attempt: 1, parts: [], launch };
  }
  const ready = [GUEST, ...NODES].filter((name) => {
    const { state, facts } = cluster.state.nodes.get(name) ?? {};
    return state?.kind === "ready" && facts?.pool === known.spec.pool;
  });
  const from = ready.length === 0 || c % 10 === 9 ? NODES : ready;
  const names = Array.from({ length: known.spec.nodeCount }, (_, i) => pickFrom(from, b + i));
  const plan = cluster.plan(job, ...names);
  switch (c % 20) {
    case 17:
      return { ...plan, attempt: plan.attempt + 1 };
    case 18:
      return { ...plan, parts: plan.parts.slice(1) };
    case 19:
      return { ...plan, parts: plan.parts.map((part) => ({ ...part, placeable: part.placeable - 1 })) };
    default:
      return plan;
  }
}

/** Any job preempts any other one, even where the rules forbid it. */
function drawPreemption({ cluster, a, b }: Draw): Fields<"makeRoom"> {
  const active = [...cluster.state.activeJobs()];
  const job = someJob(cluster.state, a, cluster.state.queuedJobs());
  const victims =
    active.length > 0
      ? [pickFrom(active, b)].map(({ id, attempts }) => ({ job: id, attempt: attempts }))
      : [];
  const reserved = [{ node: pickFrom(NODES, a + b), gpus: b % 3, slots: a % 3, memoryMiB: 1_024 }];
  const choice = b % 3 === 0 ? {} : { alternative: b % 3 };
  return { job, victims, ...choice, room: reserved, freeAt: null };
}

function drawReport({ cluster, a, b, c, d }: Draw): Fields<"reportPart"> {
  const active = [...cluster.state.activeJobs()];
  const job = active.length > 0 ? pickFrom(active, a).id : jobId(1);
  const attempt = active.length > 0 ? cluster.attempt(job) : null;
  const part = attempt === null ? null : pickFrom(attempt.parts, b);
  const fence = attempt?.fence ?? { epoch: 0, index: 1 };
  const report = reportOf(cluster.state.jobs.get(job)?.state.kind, c, d);
  return {
    job,
    attempt: attempt?.number ?? 1,
    fence: c % 20 === 19 ? { ...fence, index: fence.index - 1 } : fence,
    node: part?.node ?? nodeId("dev1"),
    report,
    ...(report.kind === "prepared" && d % 2 === 1 && { thenStart: true }),
  };
}

/** Usually the report that the node would send next, and sometimes any report. */
function reportOf(state: JobState["kind"] | undefined, c: number, d: number): PartReport {
  const enders: readonly ReportedExit["endedBy"][] = [
    "itself",
    "itself",
    "itself",
    "deadline",
    "shim-lost",
    "stopped",
  ];
  const exits = [testExit(d % 3 === 0 ? 1 + (d % 100) : 0, pickFrom(enders, d))];
  const anything: readonly PartReport[] = [
    { kind: "prepared" },
    { kind: "refused", reason: "disk full", ...(d % 2 === 0 ? { outage: "registry" } : {}) },
    { kind: "exited", exits },
    { kind: "stopped", exits: c % 3 === 0 ? exits : [] },
  ];
  if (c % 12 === 11) return pickFrom(anything, Math.floor(c / 12));
  switch (state) {
    case "starting":
      return d % 13 === 0 ? { kind: "refused", reason: "no space", neededBytes: 100 } : { kind: "prepared" };
    case "running":
      return { kind: "exited", exits };
    default:
      if (d % 5 === 0) return { kind: "released" };
      return { kind: "stopped", exits: [], ...(c % 2 === 0 ? { noRankBegan: true } : {}) };
  }
}

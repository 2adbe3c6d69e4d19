import { expect, it } from "vitest";
import { poolId } from "../../model/ids.ts";
import { findIdleWarning } from "../../model/job/idle-limit.ts";
import type { PoolLimits } from "../../model/pool/pool-rules.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import type { GpuMeter } from "./gpu-meter.ts";
import { IdleWatch, PreparationWatch } from "./pool-limits.ts";

/** Places a gang on dev1 and dev2. */
function startingGang(limits: PoolLimits) {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name, { gpus: 1 });
  const settings = { setupTask: null, healthChecks: [], rules: { defaults: {}, limits } };
  cluster.must({
    kind: "setPool",
    at: cluster.now,
    requestId: "rules",
    pool: poolId("default"),
    ...settings,
  });
  const job = cluster.submit({ nodeCount: 2, maxRunSeconds: 60 });
  cluster.place(job, "dev1", "dev2");
  return { cluster, job };
}

type Gang = ReturnType<typeof startingGang>;
/** The idle times of dev2, in ms. All on dev1 is idle. */
type Reading = { gpu: number | undefined; preparation?: number; silent?: number; percent?: number };

/** Returns the minutes in which the gang's state changed. */
function watchGang({ cluster, job }: Gang, read: (minute: number) => Reading): string {
  let reading: Reading;
  const readingOf = (node: string) => (node === "dev1" ? HUNG : reading);
  const watch = new IdleWatch({
    gpuMeterOf: (node) =>
      ({
        readingOf: () => ({ idleMs: readingOf(node).gpu, utilizationPercent: readingOf(node).percent }),
      }) as unknown as GpuMeter,
    activityOf: (node) =>
      ({ preparationIdleMs: readingOf(node).preparation, silentMs: readingOf(node).silent }) as never,
  });
  const preparations = new PreparationWatch();
  const changes: string[] = [];
  for (let minute = 0; minute < 30; minute++, cluster.skip(60_000)) {
    reading = read(minute);
    const { state, now } = cluster;
    for (const command of [
      ...preparations.check(state, now, minute * 60_000),
      ...watch.check(state, now, minute * 60_000),
    ]) {
      cluster.must(command);
      changes.push(`${minute} ${findIdleWarning(cluster.job(job)) ? "warned" : cluster.job(job).state.kind}`);
    }
  }
  return changes.join(", ");
}

function start({ cluster, job }: Gang): void {
  cluster.prepare(job);
  cluster.start(job);
}

/** Watches a running gang under an idle limit of 10 minutes. @param reading of the second node's GPU */
function observe(reading: (minute: number, cluster: TestCluster) => number | undefined): string {
  const gang = startingGang({ idleSeconds: 600 });
  start(gang);
  return watchGang(gang, (minute) => ({ gpu: reading(minute, gang.cluster) }));
}

const LONG = 86_400_000;
const HUNG: Reading = { gpu: LONG, silent: LONG, preparation: LONG };
const INSTALLING = { gpu: LONG };

it("warns at half of the limit, however long the GPUs were idle before the job", () => {
  expect(observe(() => LONG)).toBe("5 warned, 10 terminating");
});

it.each([0, undefined])("leaves a job alone if one GPU reports %s", (idleMs) => {
  expect(observe(() => idleMs)).toBe("");
});

it("counts anew after a GPU could not be measured", () => {
  expect(observe((minute) => (minute === 9 ? undefined : LONG))).toBe(
    "5 warned, 9 running, 15 warned, 20 terminating",
  );
});

it.each<[string, (minute: number) => Omit<Reading, "gpu">, string]>([
  ["is busy and prints", (minute) => ({ percent: 100, silent: (minute % 4) * 60_000 }), ""],
  ["prints, and is busy but for moments", (minute) => ({ percent: minute % 7 ? 100 : 0, silent: 0 }), ""],
  ["is busy and silent", () => ({ percent: 100, silent: LONG }), "5 warned, 10 terminating"],
  ["prints at 0 %", () => ({ percent: 0, silent: 0 }), "5 warned, 10 terminating"],
])("tells work from idleness at low power: a job that %s", (_, read, changes) => {
  const gang = startingGang({ idleSeconds: 600 });
  start(gang);
  expect(watchGang(gang, (minute) => ({ gpu: LONG, ...read(minute) }))).toBe(changes);
});

it("leaves a silent job alone that is busy at low power and saves", () => {
  const gang = startingGang({ idleSeconds: 600 });
  const { cluster, job } = gang;
  start(gang);
  const save = (): Reading => {
    cluster.must(cluster.report(job, "dev1", { kind: "saved", at: cluster.now }));
    return { ...HUNG, percent: 100 };
  };
  expect(watchGang(gang, save)).toBe("");
});

it("does not count a pause", () => {
  expect(observe((minute, cluster) => (minute === 7 && cluster.expire("dev2"), LONG))).toBe(
    "5 warned, 7 running",
  );
});

it("does not count a jump of the wall clock", () => {
  expect(observe((minute, cluster) => (minute === 7 && cluster.skip(LONG), LONG))).toBe(
    "5 warned, 10 terminating",
  );
});

it.for([
  ["is cancelled if it hangs on all nodes", HUNG, "5 warned, 10 terminating"],
  ["goes on while one node installs", INSTALLING, ""],
  ["goes on while one GPU computes", { ...HUNG, gpu: 0 }, ""],
] as const)("under an idle limit, a preparation %s", ([, reading, changes]) => {
  expect(watchGang(startingGang({ idleSeconds: 600 }), () => reading)).toBe(changes);
});

it("a node that is ready does not excuse one that hangs", () => {
  const gang = startingGang({ idleSeconds: 600 });
  gang.cluster.prepare(gang.job, "dev2");
  expect(watchGang(gang, () => ({ gpu: LONG }))).toBe("5 warned, 10 terminating");
});

it("ranks get the whole idle limit after a long installation", () => {
  const gang = startingGang({ idleSeconds: 600 });
  expect(watchGang(gang, (minute) => (minute === 15 && start(gang), INSTALLING))).toBe(
    "20 warned, 25 terminating",
  );
});

it("a busy preparation fails at the pool's time limit, not at the job's", () => {
  const gang = startingGang({ timeSeconds: 1_200 });
  expect(watchGang(gang, () => INSTALLING)).toBe("20 terminating");
  gang.cluster.stop(gang.job);
  expect(gang.cluster.job(gang.job).state).toMatchObject({ kind: "failed", exitCode: 124 });
});

it("an outage of the mesh does not count as preparation", () => {
  const gang = startingGang({ timeSeconds: 1_200 });
  gang.cluster.skip(LONG);
  expect(watchGang(gang, () => INSTALLING)).toBe("20 terminating");
});

it("each attempt has the whole time for its preparation", () => {
  const { cluster, job } = startingGang({ timeSeconds: 1_200 });
  cluster.skip(LONG);
  cluster.must(cluster.report(job, "dev1", { kind: "refused", reason: "its command was killed" }));
  cluster.stop(job, "dev2");
  cluster.place(job, "dev1", "dev2");
  expect(watchGang({ cluster, job }, () => INSTALLING)).toBe("20 terminating");
});

it("a jump of the wall clock does not shorten a preparation", () => {
  const { cluster, job } = startingGang({ timeSeconds: 1_200 });
  cluster.skip(LONG);
  cluster.must({ kind: "noteClockJump", at: cluster.now, byMs: LONG });
  expect(watchGang({ cluster, job }, () => INSTALLING)).toBe("20 terminating");
});

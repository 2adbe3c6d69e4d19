import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import type { PrefetchRequest } from "../../proto/gen/gpumesh/v1/PrefetchRequest.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { CallError } from "../mesh/call-error.ts";
import { CHANGED_GUESS_MS, Prefetching, REPEAT_MS } from "./prefetch.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const shape = { kind: "wholeNode", gpusAtLeast: 1 } as const;
const tree = (letter: string) => ({
  id: letter.repeat(64),
  bytes: 1e9,
  nodes: ["store"],
  tree: true as const,
});

interface Call extends PromiseWithResolvers<void> {
  readonly node: string;
  readonly request: PrefetchRequest;
  readonly signal: AbortSignal;
}

/** The job is next in the queue. Of the two busy nodes, it can only have dev1. */
function queueJob(spec: Partial<JobSpec>) {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2", "store"]) cluster.register(name);
  const blocker = cluster.submit({ shape });
  cluster.run(blocker, "dev1");
  cluster.run(cluster.submit({ shape }), "dev2");
  cluster.drain(["dev2", "store"]);
  const job = cluster.submit({ shape, ...spec });
  const calls: Call[] = [];
  const prefetching = new Prefetching({
    store: { view: () => cluster.state },
    now: () => cluster.now,
    log: () => undefined,
    prefetch: (node, request, _, signal) => {
      const call = { node, request, signal, ...Promise.withResolvers<void>() };
      signal.addEventListener("abort", () => call.reject(signal.reason));
      calls.push(call);
      return call.promise;
    },
  });
  onTestFinished(() => prefetching.stop());
  return { cluster, job, blocker, calls, prefetching };
}

it("has the next node fetch one item after the other, and asks again so that it keeps them", async () => {
  const { job, calls, prefetching } = queueJob({
    code: tree("c"),
    data: [{ name: "set", content: tree("d") }],
  });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(calls).toMatchObject([{ node: "dev1", request: { jobId: job, trees: [{ nodes: ["store"] }] } }]);
  calls[0]?.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect(calls[1]?.request.folder).toEqual({ name: "set", gang: ["dev1"] });
  expect(prefetching.statusOf(job).map(({ title, outcome }) => `${title} ${outcome}`)).toEqual([
    "code done",
    "data set set fetching",
  ]);
  calls[1]?.resolve();
  await vi.advanceTimersByTimeAsync(REPEAT_MS - 1_000);
  expect(calls).toHaveLength(2);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(calls).toHaveLength(3);
});

it("stops for a cancelled job, and when this daemon no longer leads", async () => {
  const [cancelled, deposed] = [queueJob({ code: tree("c") }), queueJob({ code: tree("c") })];
  await vi.advanceTimersByTimeAsync(1_000);
  cancelled.cluster.cancel(cancelled.job);
  deposed.prefetching.stop();
  await vi.advanceTimersByTimeAsync(REPEAT_MS * 2);
  for (const { calls } of [cancelled, deposed])
    expect(calls.map(({ signal }) => signal.aborted)).toEqual([true]);
});

it("drops a wrong guess at once, and follows the new one after a pause", async () => {
  const { cluster, calls } = queueJob({ code: tree("c") });
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.drain(["dev1"]);
  cluster.resume("dev2");
  await vi.advanceTimersByTimeAsync(CHANGED_GUESS_MS);
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true]);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(calls.map(({ node }) => node)).toEqual(["dev1", "dev2"]);
});

it("soon asks a node again that has yielded, but not one whose disk is short", async () => {
  const { job, calls, prefetching } = queueJob({ code: tree("c") });
  await vi.advanceTimersByTimeAsync(1_000);
  calls[0]?.reject(new CallError(status.UNAVAILABLE, "other transfers use the link"));
  await vi.advanceTimersByTimeAsync(2_000);
  calls[1]?.reject(new CallError(status.RESOURCE_EXHAUSTED, "its disk has 1 GB free"));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(calls).toHaveLength(2);
  expect(prefetching.statusOf(job)).toMatchObject([{ outcome: "failed", detail: "its disk has 1 GB free" }]);
});

it("lets the pull of an image go on once its job is placed on that node", async () => {
  const { cluster, job, blocker, calls } = queueJob({ container: { image: "team/train:1" } });
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.exit(blocker, "dev1");
  cluster.stop(blocker);
  cluster.place(job, "dev1");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(calls).toMatchObject([{ request: { image: { name: "team/train:1" } }, signal: { aborted: false } }]);
});

it("does not use a job's registry login on a node that is not reserved for it", async () => {
  const login = { username: "ann", password: { kept: "REGISTRY_PASSWORD" } };
  const { calls } = queueJob({ container: { image: "team/train:1", login } });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(calls).toEqual([]);
});

it("yields to a job that its node is preparing", async () => {
  const { cluster, blocker, calls } = queueJob({ code: tree("c") });
  await vi.advanceTimersByTimeAsync(1_000);
  const urgent = cluster.submit({ shape, priority: "high" });
  cluster.exit(blocker, "dev1");
  cluster.stop(blocker);
  cluster.place(urgent, "dev1");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true]);
  cluster.prepare(urgent, "dev1");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, false]);
});

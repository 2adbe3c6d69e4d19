import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { DENIALS_MAX, HubDownloads, type HubDownloadsOptions } from "./hub-downloads.ts";

const hub = { endpoint: "https://hub.example.com", commit: "c".repeat(40), key: "k", files: 1, bytes: 9 };
const DENIAL = { refusal: "status 403", mayPass: true };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Each user has a job whose revision is that user's name, so that the node can tell whose token it would have. */
function start(users: readonly string[], answer: (user: string, node: string) => object) {
  const cluster = new TestCluster();
  for (const node of ["dev1", "dev2"]) cluster.register(node);
  const jobs = users.map((user) => {
    const id = cluster.submit({ data: [{ name: "m", from: `hf://org/m@${user}`, hub }] });
    cluster.state.putJob({ ...cluster.job(id), submittedBy: user });
    return id;
  });
  const connect = (node: string) => ({
    fetchHubStatus(_request: unknown, _options: unknown, reply: (error: null, found: object) => void) {
      reply(null, { headStart: 0, freeBytes: 99, totalBytes: 99 });
      return { cancel() {} };
    },
    fetchFromHub: ({ from }: { from: string }) =>
      Object.assign([answer(from.replace(/.*@/, ""), node)], { cancel() {} }),
  });
  const store = { view: () => cluster.state, propose: async (command: never) => cluster.apply(command) };
  const options = {
    store,
    peers: { connection: (node: string) => ({ peer: connect(node) }) },
    now: () => cluster.now,
    log() {},
  };
  const downloads = new HubDownloads(options as unknown as HubDownloadsOptions);
  const look = () =>
    jobs
      .map((id) => cluster.job(id))
      .map(({ state, spec }) => (spec.data?.[0]?.content ? "has it" : state.kind));
  return { look, [Symbol.dispose]: () => downloads.stop() };
}

it("a token that is denied holds up another user for one try", async () => {
  const stored = { id: "1".repeat(64), bytes: 9 };
  using mesh = start(["ann", "ann", "ben"], (user) => (user === "ben" ? { stored } : DENIAL));
  await vi.advanceTimersByTimeAsync(61_000);
  expect(mesh.look()).toEqual(["has it", "has it", "has it"]);
});

it("a bare 403 fails a user's jobs only if it stays", async () => {
  using mesh = start(["ann", "ann"], () => DENIAL);
  await vi.advanceTimersByTimeAsync((DENIALS_MAX - 1) * 60_000);
  expect(mesh.look()).toEqual(["queued", "queued"]);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(mesh.look()).toEqual(["failed", "failed"]);
});

it("another node takes over from one that is denied", async () => {
  let denied: string | undefined;
  const stored = { id: "1".repeat(64), bytes: 9 };
  using mesh = start(["ann"], (_, node) => (node === (denied ??= node) ? DENIAL : { stored }));
  await vi.advanceTimersByTimeAsync((DENIALS_MAX - 1) * 60_000);
  expect(mesh.look()).toEqual(["has it"]);
});

it("a node that cannot reach the hub does not keep a denied job waiting", async () => {
  using mesh = start(["ann"], (_, node) => (node === "dev1" ? DENIAL : { outage: "no route" }));
  await vi.advanceTimersByTimeAsync(2 * DENIALS_MAX * 60_000);
  expect(mesh.look()).toEqual(["failed"]);
});

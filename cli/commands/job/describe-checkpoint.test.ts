import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import type { Job } from "../../client/client.ts";
import { attempt, job } from "../../client/test-mesh.fixture.ts";
import { checkpointFacts, describeRestart } from "./describe-checkpoint.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

function restarted(fields: Partial<Job["checkpoint"]>, resumedFromMs = 0): Job {
  const none = {
    savedAtMs: 0,
    whyNone: "",
    bytes: 0,
    nodes: [],
    lostNodes: [],
    partialNodes: [],
    resumableUntilMs: 0,
  };
  return job({
    checkpoint: { directory: "out", shared: false, problem: "", resumesJobId: 0, ...none, ...fields },
    attempts: [
      attempt({ outcome: "retried" }, []),
      attempt({ number: 2, startedAtMs: 9_000, resumedFromMs }, []),
    ],
  });
}

it.each([
  [/from scratch.*--checkpoint DIR$/, restarted({ directory: "" })],
  [/from scratch: no checkpoint of out/, restarted({})],
  [/finds out as its last writer left it/, restarted({ shared: true })],
  [/finds out as its last writer left it: shared/, restarted({ shared: true }, 4_000)],
  [/restored the checkpoint of 1970-01-01T00:00:04Z, 5s before/, restarted({}, 4_000)],
])("a restarted job is told %s", (text, shown) => {
  expect(describeRestart(shown)).toMatch(text);
});

it("says nothing of a restart if no rank ran before, or if the job has no checkpoint", () => {
  const attempts = [attempt({ startedAtMs: 0 }), attempt({ number: 2 })];
  expect(describeRestart({ ...restarted({}), attempts })).toBe("");
  expect(describeRestart({ ...restarted({}), checkpoint: null })).toBe("");
});

it("gives the age, size and holders of a checkpoint beside a later problem", () => {
  const shown = restarted({
    savedAtMs: 1_000,
    bytes: 2e9,
    nodes: ["a", "b"],
    lostNodes: ["a"],
    copies: 1,
    problem: "disk full",
  });
  const { checkpoint } = checkpointFacts(shown, 91_000);
  expect(checkpoint).toMatch(/^out, snapshot taken 1m30s ago .*GB, only one copy on b; unreachable: a$/);
});

it("run prints each restart and each problem once", async () => {
  const states = ["disk full", "", "disk full", "never quiet"].map((warning) => ({
    ...restarted({}),
    warning,
  }));
  const ended = { ...restarted({}), state: "succeeded" };
  await bench.serve({
    SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
    GetJob: (_, reply) => reply(null, ended),
    WatchJob: (call) => {
      for (const state of [...states, ended]) call.write(state);
      call.end();
    },
  });
  const { stderr } = await bench.run(["run", "--", "true"]);
  expect(stderr.match(/from scratch|disk full|never quiet/g)).toEqual([
    "from scratch",
    "disk full",
    "never quiet",
  ]);
});

it.each([
  ["saved", { declared: true }],
  ["snapshot taken", { declared: false }],
  ["last written", { declared: false, shared: true }],
])("says %s of a checkpoint with %o", (words, status) => {
  const { checkpoint } = checkpointFacts(restarted({ savedAtMs: 1_000, ...status }), 6_000);
  expect(checkpoint).toContain(`out, ${words} 5s ago`);
});

import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const rerun = (words: string) => bench.run(["job", "rerun", "7", ...words.split(" ")]);

it("sends its changes, and names a fault by its option", async () => {
  let sent: unknown;
  await bench.serve({
    GetJob: (_, reply) => reply(null, { id: 7, specJson: "{}" }),
    RerunJob: ({ request }, reply) => {
      sent = request;
      reply(null, { faults: [{ path: "time", found: "x", allowed: "a duration" }] });
    },
  });
  const { stderr } = await rerun("--resume --set time=x --env A=1 -- train --set a;b");
  expect(stderr).toContain("--set time");
  expect(sent).toMatchObject({
    resume: true,
    set: ["time=x"],
    env: [{ name: "A", value: "1" }],
    command: "train --set 'a;b'",
  });
});

it("takes no second job for a command", async () => {
  for (const words of ["8", "8 -- train"])
    expect(await rerun(words)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("after --") });
});

it("puts the new job's number into the advice for the jobs that --cancel cancels too", async () => {
  await bench.serve({
    GetJob: (_, reply) => reply(null, { id: 7, state: "running", specJson: "{}" }),
    RerunJob: ({ request }, reply) => reply(null, { jobId: request.replaces ? 9 : 0 }),
    CancelJob: ({ request }, reply) => reply(null, { remark: request.isReplaced ? "after=[NEW_JOB]" : "" }),
  });
  expect((await rerun("--cancel")).stderr).toContain("after=[9]");
});

import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import { job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(async () => {
  await bench.begin();
  const jobs = ["fit", "score", "plot"].map((name, nth) =>
    job({ id: 3 - nth, name, submittedBy: `u${nth}` }),
  );
  await bench.serve({ ListJobs: (_, reply) => reply(null, { jobs }) });
});
afterEach(() => bench.end());

it.each([
  [["--name", "fit", "--name", "score"], "fit,score"],
  [["--user", "u0", "--user", "u2"], "fit,plot"],
  [["--since", "7d ago"], "fit,score,plot"],
])("ps %j lists %s", async (words, names) => {
  const { stdout, stderr } = await bench.run(["ps", ...words]);
  expect([stdout.match(/fit|score|plot/g)?.join(), stderr]).toEqual([names, ""]);
});

it.each([
  ["ps --limit 7 --limit 8 --limit=9", /^warning: --limit takes one value.*the last one\n$/],
  ["job list -o json --output table", /--output .*the last one/],
  ["--timeout 5 ps --timeout 6", /--timeout .*the one before the command/],
  ["ps --limit 7 --limit 7 --state queued --state running", /^$/],
])("a repeated option warns if it loses a value: %s", async (line, warning) => {
  expect(await bench.run(line.split(" "))).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(warning),
  });
});

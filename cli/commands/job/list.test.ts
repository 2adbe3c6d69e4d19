import { afterEach, beforeEach, expect, it } from "vitest";
import { matchNames } from "../../../model/job/selection/job-word.ts";
import { TestBench } from "../../cli.fixture.ts";
import type { Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { job } from "../../client/test-mesh.fixture.ts";
import { showJobs } from "./list.ts";

const allows = (words: readonly string[] | undefined, word: string): boolean =>
  !words?.length || words.includes(word);

const bench = new TestBench();
beforeEach(async () => {
  await bench.begin();
  const jobs = ["fit", "score", "plot"].map((name, nth) =>
    job({ id: 3 - nth, name, submittedBy: `u${nth}` }),
  );
  await bench.serve({
    ListJobs: ({ request: { filter } }, reply) =>
      reply(null, {
        jobs: jobs.filter(
          (one) =>
            allows(filter?.names, one.name) &&
            matchNames(filter?.namePatterns)(one.name) &&
            allows(filter?.users, one.submittedBy),
        ),
      }),
  });
});
afterEach(() => bench.end());

it.each([
  [["--name", "fit", "--name", "score"], "fit,score"],
  [["--user", "u0", "--user", "u2"], "fit,plot"],
  [["--name", "*t"], "fit,plot"],
  [["--name", "?it", "--name", "score"], "fit,score"],
  [["--since", "7d ago"], "fit,score,plot"],
])("ps %j lists %s", async (words, names) => {
  const { stdout, stderr } = await bench.run(["ps", ...words]);
  expect([stdout.match(/fit|score|plot/g)?.join(), stderr]).toEqual([names, ""]);
});

it("asks for the jobs' specs only as JSON", async () => {
  const asked: unknown[] = [];
  await bench.stopServer();
  await bench.serve({ ListJobs: ({ request }, reply) => (asked.push(request.withoutSpec), reply(null, {})) });
  for (const output of ["table", "json"]) await bench.run(["ps", "--array", "7", "-o", output]);
  expect(asked).toEqual([true, undefined]);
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

it.each([
  [[], 2, 32, "10 older entries are not shown: add --limit all\n"],
  [[], 105, 130, "15 older entries are not shown, 5 of them not ended: add --limit all\n"],
  [["--limit", "30"], 2, 30, "12 older entries are not shown: add --limit all\n"],
  [["--state", "succeeded"], 2, 30, "10 older entries are not shown: add --limit all\n"],
])("ps %j with %d queued jobs behind 40 ended ones has %d rows", async (words, queued, rows, more) => {
  const all = Array.from({ length: 40 + queued }, (_, nth) =>
    job({ id: 200 - nth, state: nth < 40 ? "succeeded" : "queued" }),
  );
  await bench.stopServer();
  await bench.serve({
    ListJobs: ({ request: { states, limit } }, reply) => {
      const jobs = all.filter(({ state }) => states.length === 0 || states.includes(state));
      reply(null, { jobs: jobs.slice(0, limit), more: Math.max(0, jobs.length - limit) });
    },
  });
  const { stdout, stderr } = await bench.run(["ps", ...words]);
  expect([stdout.match(/^\d+/gm)?.length, stderr]).toEqual([rows, more]);
});

it("a terminal's table has the old running job among those that match a pattern", async () => {
  const rows = ["exp-c", "other", "exp-b", "exp-a", "other"].map((name, nth) => ({
    ...job({ id: 5 - nth, name, state: nth < 3 ? "succeeded" : "running" }),
    kind: "job",
    user: "ada",
    command: "ls",
    elapsedMs: 0,
  }));
  const searchJobs = async ({ states, limit }: { states: readonly string[]; limit: number }) => {
    const jobs = rows.filter(({ name, state }) => name.startsWith("exp-") && allows(states, state));
    return { jobs: jobs.slice(0, limit), total: jobs.length };
  };
  const terminal = { stdout: { columns: 200 } } as Pick<Cli, "stdout">;
  const asked = { limit: 1, filter: { namePatterns: ["exp-*"] } };
  const { text, more } = await showJobs(terminal, { searchJobs } as unknown as Mesh, asked, 200, true);
  expect([text.match(/USER|exp-.|other/g), more]).toEqual([["USER", "exp-c", "exp-a"], 1]);
});

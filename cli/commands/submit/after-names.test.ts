import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parseJobFile } from "../../../jobfile/parse-job-file.ts";
import { TestBench } from "../../cli.fixture.ts";
import { selectAmong } from "../../client/selection.fixture.ts";
import { job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
const sent: unknown[] = [];
beforeEach(async () => {
  await bench.begin();
  sent.length = 0;
  await bench.serve({
    SelectJobs: selectAmong(
      [
        job({ id: 9, name: "prepare", submittedBy: "bob" }),
        job({ id: 8, name: "prepare" }),
        job({ id: 5, name: "search" }),
      ],
      [
        { id: 7, name: "prepare", user: "ada", hasEnded: false },
        { id: 6, name: "search", user: "ada", hasEnded: false },
      ],
    ),
    ListJobs: (_, reply) => reply(null, { jobs: [] }),
    SubmitJob: ({ request }, reply) => {
      sent.push(afterOf(request));
      reply(null, { jobId: 12, faults: [] });
    },
    SubmitJobs: ({ request: { jobs } }, reply) => {
      sent.push(...jobs.map(afterOf));
      reply(null, { jobs: jobs.map((_, nth) => ({ jobId: 12 + nth })) });
    },
    CreateSweep: ({ request }, reply) => {
      sent.push(JSON.parse(request.sweepFile));
      reply(null, { jobId: 12 });
    },
    GetJob: (_, reply) => reply(null, job({ specJson: "{}" })),
    GetSweep: (_, reply) => reply(null, { id: 12 }),
    WatchJob: (call) => void call.write(job({ id: 12 })),
  });
});
afterEach(() => bench.end());

function afterOf({ jobFile }: { readonly jobFile: string }): unknown {
  const parsed = parseJobFile(jobFile);
  return parsed.kind === "job" ? parsed.job.after : parsed.faults;
}

const toolkit = "customToolkitSettings: {commandLine: ls}";

describe("a job after another that has a name", () => {
  it("comes after the caller's newest job of that name, from a file and from run", async () => {
    const file = `{after: [afternotok:prepare, 5], ${toolkit}}`;
    expect(await bench.run(["job", "submit", "-"], file)).toMatchObject({ exitCode: 0, stdout: "12\n" });
    expect(await bench.run(["run", "-d", "--after", "prepare", "--", "ls"])).toMatchObject({ exitCode: 0 });
    expect(sent).toEqual([["afternotok:8", "afterok:5"], ["afterok:8"]]);
  });

  it("comes after a sweep of that name if that is newer", async () => {
    await bench.run(["run", "-d", "--after", "search", "--", "ls"]);
    expect(sent).toEqual([["afterok:6"]]);
  });

  it("is not sent if there is none", async () => {
    const unknown = await bench.run(["job", "submit", "-"], `{after: [clean], ${toolkit}}`);
    expect(unknown).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("you have no job named clean;"),
    });
    expect(sent).toEqual([]);
  });

  it("says which it means while an older one has not ended", async () => {
    const { stderr } = await bench.run(["run", "-d", "--after", "prepare", "--", "ls"]);
    expect(stderr.match(/^prepare means .*/gm)).toEqual([expect.stringMatching(/job 8, .*: 7 \(a sweep\)/)]);
  });

  it.each([
    ["run --after jobA* -- ls", /^gpumesh: --after jobA\* names several jobs.*repeat --after/],
    ["job update 8 --after after:3-5", /^gpumesh: --after after:3-5 names several jobs.*repeat --after/],
  ])("is refused in the user's words: %s", async (line, message) => {
    const { exitCode, stderr } = await bench.run(line.split(" "));
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(message)]);
  });
});

describe("a pipeline", () => {
  const files = (...jobs: readonly string[]): readonly string[] =>
    jobs.map((properties, nth) => {
      const path = join(bench.folder, `${nth}.yaml`);
      writeFileSync(path, `{${properties}, ${toolkit}}`);
      return path;
    });

  it("keeps the names of its jobs, except that a job's own name means an earlier one", async () => {
    const ran = await bench.run([
      "job",
      "submit",
      ...files("after: [prepare]", "name: prepare, after: [prepare]"),
    ]);
    expect(ran).toMatchObject({ exitCode: 0, stdout: "12\n13\n" });
    expect(sent).toEqual([["afterok:prepare"], ["afterok:8"]]);
  });

  it.each(["validate", "plan", "submit"])("with a cycle is refused by job %s", async (command) => {
    const ran = await bench.run([
      "job",
      command,
      ...files("name: a, after: [b]", "name: b, inputsFrom: [a]"),
    ]);
    expect(ran).toMatchObject({ exitCode: 2, stdout: "" });
    expect(ran.stderr).toContain("1.yaml: inputsFrom[0]: found a cycle: b waits for a, which waits for b");
    expect(sent).toEqual([]);
  });

  it("reports the fault in a source's file, and not that its name is unknown", async () => {
    const ran = await bench.run(["job", "submit", ...files("after: [a]", "name: a, nodeCount: 0")]);
    expect(ran.stderr).toContain("1.yaml: nodeCount");
  });
});

it("a sweep names the jobs that it waits for, in run and in a file, which is valid", async () => {
  const trial = `{inputsFrom: [prepare], nodes: "parameters['X']", ${toolkit}}`;
  const file = `{name: s, parameters: {X: {values: [1]}}, job: ${trial}}`;
  expect(await bench.run(["job", "validate", "-"], file)).toMatchObject({ exitCode: 0 });
  await bench.run(["sweep", "create", "--no-upload", "-"], file);
  const ran = await bench.run("run -d --no-upload --param x=1 --after prepare -- ls".split(" "));
  expect(ran).toMatchObject({ exitCode: 0 });
  expect(sent).toMatchObject([{ job: { inputsFrom: ["8"] } }, { job: { after: ["afterok:8"] } }]);
});

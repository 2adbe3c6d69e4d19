import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import { failure, job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

describe("gpumesh run --detach", () => {
  it("prints the job's number and how to follow it, and returns", async () => {
    const files: unknown[] = [];
    await bench.serve({
      GetJob: (_, reply) => reply(failure(status.NOT_FOUND, "there is no job 7")),
      ListJobs: (_, reply) => reply(failure(status.NOT_FOUND, "there is no sweep 7")),
      SubmitJob: ({ request }, reply) => {
        files.push(JSON.parse(request.jobFile));
        reply(null, { jobId: 12, faults: [] });
      },
      WatchJob: (call) => void call.write(job({ id: 12, state: "queued", reason: "waits for job 7" })),
    });
    const asked = ["--name", "eval", "--workspace", "vision", "--after", "7", "--after", "after:8"];
    const ran = await bench.run(["run", "--detach", ...asked, "--", "hostname"]);
    expect(ran).toMatchObject({ exitCode: 0, stdout: "12\n" });
    expect(ran.stderr).toContain("gpumesh job logs -f 12\n");
    expect(ran.stderr).toContain("job 12 waits: waits for job 7\n");
    const after = ["afterok:7", "after:8"];
    expect(files).toMatchObject([{ name: "eval", workspace: "vision", after }]);
    const json = await bench.run(["run", "-d", "-o", "json", "--", "hostname"]);
    expect(JSON.parse(json.stdout)).toEqual({ jobId: 12, faults: [] });
  });

  it("says what the job takes and why it waits, if the mesh is slow to answer", async () => {
    const waiting = job({ id: 12, state: "queued", gpus: 18, reason: "no node is free" });
    await bench.serve({
      SubmitJob: (_, reply) => reply(null, { jobId: 12, faults: [] }),
      WatchJob: (call) => void setTimeout(() => call.write(waiting), 700),
    });
    const { stderr } = await bench.run(["run", "--detach", "--", "hostname"]);
    expect(stderr).toContain("job 12 takes 18 GPUs\n");
    expect(stderr).toContain("job 12 waits: no node is free\n");
  });

  it("names the option that has a fault", async () => {
    const fault = { path: "after[0]", found: "no job 7", allowed: "a job of the mesh" };
    await bench.serve({
      GetJob: (_, reply) => reply(failure(status.NOT_FOUND, "there is no job 7")),
      ListJobs: (_, reply) => reply(failure(status.NOT_FOUND, "there is no sweep 7")),
      SubmitJob: (_, reply) => reply(null, { jobId: 0, faults: [fault] }),
    });
    const words = ["run", "--detach", "--after", "7", "--", "hostname"];
    const ran = await bench.run(words);
    expect(ran).toMatchObject({ exitCode: 2, stdout: "" });
    expect(ran.stderr).toBe("--after: found no job 7; allowed: a job of the mesh\n");
    const json = await bench.run([...words.slice(0, 1), "-o", "json", ...words.slice(1)]);
    expect(JSON.parse(json.stdout)).toMatchObject({ jobId: 0, faults: [{ path: "--after" }] });
  });
});

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";
import { job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("job submit --wait prints only the job's number, and exits with the job's code", async () => {
  const failed = job({ state: "failed", exitCode: 5 });
  await bench.serve({
    SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
    GetJob: (_, reply) => reply(null, failed),
    WatchJob: (call) => {
      call.write(failed);
      call.end();
    },
  });
  const path = join(bench.folder, "job.yaml");
  writeFileSync(path, "customToolkitSettings: {commandLine: 'false'}");
  expect(await bench.run(["job", "submit", path])).toMatchObject({ exitCode: 0, stdout: "7\n" });
  expect(await bench.run(["job", "submit", path, "--wait"])).toMatchObject({ exitCode: 5, stdout: "7\n" });
});

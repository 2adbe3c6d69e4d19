import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parsePoolFile } from "../../../jobfile/pool-file.ts";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("gpumesh pool set sends the file, and prints its faults", async () => {
  await bench.serve({
    SetPool: ({ request: { poolFile } }, reply) => {
      const parsed = parsePoolFile(poolFile);
      reply(null, { faults: parsed.kind === "faults" ? [...parsed.faults] : [] });
    },
    ListPools: (_, reply) =>
      reply(null, {
        pools: [{ name: "a100", nodes: 3, ready: 2, gpus: 24, setupTask: "apt-get update\nmore" }],
      }),
  });
  const file = join(bench.folder, "pool.yaml");
  await writeFile(file, "setupTask: {commandLine: apt-get update}\n");
  expect(await bench.run(["pool", "set", "a100", "-f", file])).toMatchObject({ exitCode: 0, stdout: "" });
  const { stderr } = await bench.run(["pool", "set", "a10", "-f", file]);
  expect(stderr).toContain("Note: pool a10 has no node yet; pools with nodes: a100\n");
  // As a leader of 0.7.0, this one neither lists the changes nor takes single settings.
  expect(stderr).toContain("It replaces all earlier settings");
  expect(await bench.run(["pool", "set", "a100", "--set", "limits.time=1h"])).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("gpumesh mesh upgrade"),
  });
  await writeFile(file, "healthChecks: [{name: disk}]\nsetupTsk: {}\n");
  const refused = await bench.run(["pool", "set", "a100", "-f", file]);
  expect(refused.exitCode).toBe(2);
  expect(refused.stderr).toContain("healthChecks[0].commandLine");
  expect(refused.stderr).toContain("setupTsk");
  expect((await bench.run(["pool", "list"])).stdout).toMatch(
    /a100 +3 +2 +24 +arrival +- +- +apt-get update\n/,
  );
});

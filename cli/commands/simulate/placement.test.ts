import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestBench, type Ran } from "../../cli.fixture.ts";

const bench = new TestBench();
const nodeNames = "sn,cpu_milli,memory_mib,gpu,model";
const podNames = "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec";
/** Half of them can run on A nodes alone. */
const pods = Array.from({ length: 10 }, (_, at) => `pod-${at},1500,1024,1,1000,${at % 2 === 0 ? "A|A" : ""}`);

describe("gpumesh simulate placement", () => {
  let folder = "";
  const write = (name: string, ...lines: readonly string[]): void => {
    writeFileSync(join(folder, name), `${lines.join("\n")}\n`);
  };
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "gpumesh-simulate-"));
    write("nodes.csv", nodeNames, "n1,16000,65536,4,A", "n2,16000,65536,4,B", "n3,64000,65536,0,");
    write("pods.csv", podNames, ...pods);
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  const simulate = async (nodes: string, list: string, ...more: readonly string[]): Promise<Ran> =>
    bench.run([
      "simulate",
      "placement",
      "--nodes",
      join(folder, nodes),
      "--pods",
      join(folder, list),
      ...more,
    ]);

  it.each(["gpumesh", "fgd", "best-fit", "random"])("prints what %s allocates as JSON", async (policy) => {
    const flags = ["--policy", policy, "--seeds", "42..43,50", "--at", "50,125", "--output", "json"];
    const { stdout, exitCode } = await simulate("nodes.csv", "pods.csv", ...flags);
    const { allocatedPercent, perSeed, ...rest } = JSON.parse(stdout) as {
      readonly allocatedPercent: Record<string, number>;
      readonly perSeed: readonly {
        readonly seed: number;
        readonly allocatedPercent: Record<string, number>;
      }[];
    };
    expect([exitCode, rest]).toEqual([0, { policy, seeds: [42, 43, 50] }]);
    expect(perSeed.map(({ seed }) => seed)).toEqual([42, 43, 50]);
    const mean = perSeed.reduce((sum, one) => sum + (one.allocatedPercent["125"] ?? 0) / 3, 0);
    expect(allocatedPercent["125"]).toBeCloseTo(mean, 2);
    expect(allocatedPercent["50"]).toBeGreaterThan(0);
    expect(allocatedPercent["125"]).toBeLessThanOrEqual(100);
  });

  it("names the place of what does not fit", async () => {
    const messageFor = async (line: string): Promise<string> => {
      write("bad.csv", podNames, ...pods, line);
      return (await simulate("nodes.csv", "bad.csv")).stderr.replaceAll(folder, "").trim();
    };
    expect(await messageFor("x,1,1,many,0,")).toBe(
      'gpumesh: /bad.csv:12:7: num_gpu is "many": expected a whole number from 0',
    );
    expect(await messageFor("x,1,1,2,500,")).toBe(
      "gpumesh: /bad.csv:12:9: gpu_milli is 500: expected 1000, because num_gpu is 2",
    );
    expect(await messageFor("pod-3,1,1,1,500,")).toBe(
      'gpumesh: /bad.csv:12:1: name is "pod-3": expected a unique name; line 5 already uses this one',
    );
    const swapped = await simulate("pods.csv", "nodes.csv");
    expect([swapped.exitCode, swapped.stderr]).toEqual([
      2,
      expect.stringContaining("expected a header with the columns sn, cpu_milli, memory_mib, gpu, model"),
    ]);
  });

  it.each([
    [["--policy", "best"], "gpumesh, fgd, best-fit, random"],
    [["--seeds", "9..1"], '--seeds "9..1": give numbers such as 42,43 or 42..51'],
    [["--tune", "much"], '--tune "much": give a number from 0 to 10'],
    [["--tune", "1"], '--tune "1": give --at 100 with it'],
    [["--at", "140"], '--at "140": give numbers up to 130, or a larger --tune'],
  ])("refuses %j", async (flags, message) => {
    const { exitCode, stderr } = await simulate("nodes.csv", "pods.csv", ...flags);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
  });
});

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import packageJson from "../../package.json" with { type: "json" };
import { SHARES } from "../shares.ts";
import { readNeeds } from "./needs.ts";
import { EMPTY_OUTCOME } from "./outcome.ts";
import { parseRequest } from "./request.ts";
import { LONG_TIMES, runRequest, SLICE_MINUTES, SLICE_TALLY, type Machine } from "./run-request.ts";
import type { Need } from "./suite.ts";
import { writeTally } from "./tally.ts";

const PLAIN_FILE = "test/cluster/damage/all-files.long.test.ts";
const TORCH_FILE = "test/cluster/jobs/examples.torch.test.ts";
const DOCKER_FILE = "test/cluster/jobs/map.docker.long.test.ts";
/** What `npm run test:long` passes to the runner. */
const LONG = packageJson.scripts["test:long"].replace(/.*run\.ts /, "").split(" ");

let folder = "";
beforeEach(() => {
  // No slice runs out of time.
  vi.useFakeTimers({ toFake: ["performance"] });
  folder = mkdtempSync(join(tmpdir(), "gpumesh-runner-"));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

describe("skips", () => {
  it("runs a file without needs on a machine that has nothing", async () => {
    expect(await run([PLAIN_FILE], { whyNot: () => "missing" })).toMatchObject({
      code: 0,
      ran: [PLAIN_FILE],
    });
  });

  it.each([TORCH_FILE, "--only jobs", "--stage ci --require torch", "--stage ci --strict"])(
    "%s fails without PyTorch",
    async (line) => {
      const { code, output } = await run(line.split(" "), without("torch"));
      expect(output).toContain(`${TORCH_FILE} failed: cannot run here: no torch`);
      expect(code).toBe(1);
    },
  );

  it("refuses a shard without any of the named files", () => {
    expect(() => parseRequest([PLAIN_FILE, "--shard", "2/4"])).toThrow("none of the named tests");
  });

  it("fails a named program that cannot run", async () => {
    expect(await run(["--only", "scripts"], without("linters"))).toMatchObject({ code: 1, ran: [] });
  });

  it("leaves only that file out of a stage, and says why", async () => {
    const { code, output, ran } = await run(["--stage", "ci"], without("torch"));
    expect(output).toMatch(new RegExp(`no torch: .*${TORCH_FILE}`));
    expect(ran).not.toContain(TORCH_FILE);
    expect(ran).toContain("test/manual/terminal.test.ts");
    expect(code).toBe(0);
  });

  it.each([
    [PLAIN_FILE, 1],
    ["--only smoke", 1],
    ["--only smoke --allow-skips", 0],
  ])("%s exits with %i if the tests skip themselves", async (line, code) => {
    const runUnit: Machine["runUnit"] = ({ files }) =>
      Promise.resolve({ ...EMPTY_OUTCOME, skippedFiles: files });
    expect(await run(line.split(" "), { runUnit })).toMatchObject({ code });
  });

  it("refuses an unknown need and an unknown path", () => {
    const file = join(folder, "a.test.ts");
    writeFileSync(file, "// Needs: root, pytorch\n");
    expect(() => readNeeds(file)).toThrow('needs "pytorch"');
    expect(() => parseRequest(["test/clus"])).toThrow("No suite has test/clus");
  });
});

describe("test:long", () => {
  it("fails for a skipped file", async () => {
    const { code, output } = await run(LONG, without("docker"));
    expect(output).toContain(`${DOCKER_FILE} failed: cannot run here: no docker`);
    expect(code).toBe(1);
  });

  it("fails for a file whose tests all skip themselves, but only as root", async () => {
    const runUnit: Machine["runUnit"] = ({ files }) =>
      Promise.resolve({ ...EMPTY_OUTCOME, skippedFiles: files });
    const { code, output } = await run(LONG, { runUnit });
    expect(output).toContain(`${PLAIN_FILE} was asked for, but skipped all its tests`);
    expect(code).toBe(1);
    expect(await run(LONG, { ...without("root"), runUnit })).toMatchObject({ code: 0 });
  });

  it("only lists that file for another user than root", async () => {
    const { code, output } = await run(LONG, without("root", "docker"));
    expect(output).toMatch(new RegExp(`no docker: .*${DOCKER_FILE}`));
    expect(code).toBe(0);
  });

  it("passes without the public test data", async () => {
    expect(await run(LONG, without("shared data", "prepared data"))).toMatchObject({ code: 0 });
  });

  it("passes without a conda environment only if micromamba is missing too", async () => {
    expect(await run(LONG, { ...without("frameworks"), hasMicromamba: () => false })).toMatchObject({
      code: 0,
    });
    expect(await run(LONG, without("frameworks"))).toMatchObject({ code: 1 });
  });
});

describe("shares", () => {
  it("adds one to a stage, and nothing else", async () => {
    const [stage, both] = [await run(["--stage", "ci"]), await run(["--stage", "ci", "--share", "2"])];
    expect(both.ran.toSorted()).toEqual([...stage.ran, ...(SHARES[1] ?? [])].toSorted());
  });

  it("begins again with the first after the last", async () => {
    const { ran } = await run(["--share", String(SHARES.length + 1)]);
    expect(ran.toSorted()).toEqual(SHARES[0]?.toSorted());
  });

  it("gives each file of all shares to one shard", async () => {
    const ran: string[] = [];
    for (const shard of ["1/2", "2/2"]) ran.push(...(await run(["--share", "all", "--shard", shard])).ran);
    expect(ran.toSorted()).toEqual(SHARES.flat().toSorted());
  });

  it("keeps every file off the network, unless it may have to fetch a host's packages", async () => {
    const online: string[] = [];
    const runUnit: Machine["runUnit"] = ({ name }, { isIsolated }) => {
      if (!isIsolated) online.push(name);
      return Promise.resolve({ ...EMPTY_OUTCOME, passed: 1 });
    };
    await run(["--share", "all"], { runUnit });
    const withHosts = SHARES.flat().filter((file) => readNeeds(file).includes("debootstrap"));
    expect(online.toSorted()).toEqual(withHosts.toSorted());
  });

  it.each(["0", "", "first"])("refuses the share '%s'", (name) => {
    expect(() => parseRequest(["--share", name])).toThrow("give a number from 1, or all");
  });
});

describe("the slices' tally", () => {
  it("spares the next slice of its source the units that have run", async () => {
    const file = tallyOf("new");
    const { ran, output } = await run(LONG);
    expect(ran).not.toContain(PLAIN_FILE);
    expect(output).toContain(`\n${ran.length + 77} passed, 0 failed`);
    expect(existsSync(file)).toBe(false);
  });

  it("does not spare it a unit that was skipped, and forgets that failure", async () => {
    const runUnit: Machine["runUnit"] = () => {
      vi.advanceTimersByTime(SLICE_MINUTES * 60_000);
      return Promise.resolve({ ...EMPTY_OUTCOME, passed: 1 });
    };
    expect(await run(LONG, { ...without("docker"), runUnit })).toMatchObject({ code: 3 });
    const { code, ran } = await run(LONG);
    expect(ran).toContain(DOCKER_FILE);
    expect(code).toBe(0);
  });

  it("does not count for another source", async () => {
    tallyOf("old");
    const { ran, output } = await run(LONG);
    expect(ran).toContain(PLAIN_FILE);
    expect(output).toContain(`\n${ran.length} passed, 0 failed`);
  });

  it.each([PLAIN_FILE, "--only=variants"])("is neither read nor changed for %s", async (word) => {
    const file = tallyOf("new");
    const before = readFileSync(file, "utf8");
    const { ran, output } = await run([...LONG, word]);
    expect(ran).toContain(PLAIN_FILE);
    expect(output).toContain(`\n${ran.length} passed, 0 failed`);
    expect(readFileSync(file, "utf8")).toBe(before);
  });
});

it("records the time of each long unit", async () => {
  await run([PLAIN_FILE, TORCH_FILE]);
  expect(readFileSync(join(folder, LONG_TIMES), "utf8")).toMatch(
    new RegExp(`^new\\t${PLAIN_FILE}\\tok\\t\\d+\\n$`),
  );
});

/** By default the machine has everything, its source is `new`, and each unit passes one test. */
async function run(args: readonly string[], machine: Partial<Machine> = {}) {
  const ran: string[] = [];
  const lines: string[] = [];
  const code = await runRequest(parseRequest(args), {
    whyNot: () => undefined,
    runUnit: ({ name }) => {
      ran.push(name);
      return Promise.resolve({ ...EMPTY_OUTCOME, passed: 1 });
    },
    hasMicromamba: () => true,
    busySeconds: () => 0,
    describeSource: () => "new",
    recordsFolder: folder,
    print: (text) => void lines.push(text),
    signal: new AbortController().signal,
    ...machine,
  });
  return { code, ran, output: lines.join("\n") };
}

function without(...missing: readonly Need[]): Partial<Machine> {
  return { whyNot: (need) => (missing.includes(need) ? `no ${need}` : undefined) };
}

function tallyOf(source: string): string {
  const file = join(folder, SLICE_TALLY);
  writeTally(file, source, { [PLAIN_FILE]: { ...EMPTY_OUTCOME, passed: 77 } });
  return file;
}

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Command } from "../../../model/command.ts";
import { FORMAT } from "../../../model/format.ts";
import { nodeId } from "../../../model/ids.ts";
import { linesOfRun } from "../../../scheduler/simulate/run/recorded-run.ts";
import { TestBench, type Ran } from "../../cli.fixture.ts";

const bench = new TestBench();
const authority = { certificatePem: "", privateKeyPem: "" };
const firstNode = nodeId("dev1");
const lines = [
  ...linesOfRun([
    {
      index: 1,
      command: { kind: "initialiseMesh", at: 1, meshId: "m", authority, founder: firstNode, format: FORMAT },
    },
    { index: 3, command: { kind: "cancelLate", at: 2 } },
  ]),
];

describe("gpumesh simulate replay", () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "gpumesh-replay-"));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  const replay = (text: string, ...more: readonly string[]): Promise<Ran> => {
    const file = join(folder, "run.jsonl");
    writeFileSync(file, text);
    return bench.run(["simulate", "replay", file, ...more]);
  };

  it("says that the decisions are the same", async () => {
    expect(await replay(lines[0] ?? "")).toEqual({
      exitCode: 0,
      stdout: "entries    1\njobs       0\ndecisions  0 of 0 are the same\n",
      stderr: "",
    });
  });

  it("names decisions that differ, and changed entries", async () => {
    const { exitCode, stderr } = await replay(lines.join("").replace('"at":2', '"at":3'));
    expect([exitCode, stderr]).toEqual([
      1,
      "entry 3 (cancelLate) or the one before it was changed after the recording\n" +
        "entry 3: the recording has cancelLate; the replay gives nothing\n",
    ]);
    const { stdout } = await replay(lines.join(""), "--output", "json");
    expect(JSON.parse(stdout)).toMatchObject({ entries: 2, changed: [], others: [{ index: 3, now: null }] });
  });

  it.each([
    ["0.7.0", 8, "0.8.0"],
    ["0.8.0", 9, "0.9.0"],
  ])("names the version that replays the run of a mesh of %s", async (version, format, able) => {
    const command = { kind: "registerNode", at: 1, facts: { version, format } } as Command;
    const { exitCode, stderr } = await replay([...linesOfRun([{ index: 2, command }])].join(""));
    expect(exitCode).toBe(2);
    expect(stderr).toContain(`replay it with gpumesh ${able}`);
  });

  it("says where a file is no recorded run", async () => {
    const { exitCode, stderr } = await replay(`${lines[0] ?? ""}{}\n`);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(
      "run.jsonl:2:1: this line is not a recorded entry: expected the output of gpumesh mesh record",
    );
    expect((await replay("")).stderr).toContain("is empty");
  });
});

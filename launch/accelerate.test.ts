import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Toolkit } from "../model/job/toolkit.ts";
import { accelerateCall, type AccelerateChoice } from "./accelerate.ts";
import { saidByTool } from "./tool.fixture.ts";

const script = { interpreter: "python3", path: "t.py", arguments: "--lr 1" };
const toolkit: Toolkit = { kind: "accelerate", script, processesPerNode: null };

/** The launcher as `gpumesh run` starts it for a user who types options. */
function typed(options: string, choice: AccelerateChoice): Toolkit {
  const commandLine = `${accelerateCall("accelerate launch", choice)} ${options} t.py`;
  return { kind: "everyNode", commandLine, processesPerNode: null };
}

describe("accelerate's launcher", () => {
  let home = "";
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), "gma-"));
  });
  afterEach(() => rmSync(home, { recursive: true, force: true }));

  /** The output on the last of the job's nodes. */
  const said = (nodes: number, gpusOnEach: number, asked: Toolkit = toolkit): string =>
    saidByTool({ toolkit: asked, nodes, gpusOnEach }, nodes - 1, {
      HOME: home,
      CONFIG: join(home, "own.yaml"),
    });

  it("makes one group of nodes with one GPU each", () => {
    expect(said(2, 1)).toBe("1 of 2 on node 1 at 10.0.0.4:29500, GPUs all: t.py --lr 1");
  });

  it("makes one group of nodes without GPUs", () => {
    expect(said(2, 0)).toBe("1 of 2 on node 1 at 10.0.0.4:29500, CPU: t.py --lr 1");
    expect(said(2, 1, typed("", { onCpu: true }))).toBe("1 of 2 on node 1 at 10.0.0.4:29500, CPU: t.py");
  });

  it("starts a single process as accelerate does", () => {
    expect(said(1, 1)).toBe("one process that knows of no other");
    expect(said(1, 1, typed("", { onCpu: true }))).toBe("one process that knows of no other, CPU");
  });

  it.each([
    ["DEEPSPEED", "DeepSpeed, 2 of 4 on node 1 "],
    ["FSDP", "FSDP, 2 of 4 on node 1 "],
    ["'NO'", "2 of 4 on node 1 "],
    ["MULTI_GPU", "2 of 4 on node 1 "],
  ])("follows a config file, but uses the job's nodes and GPUs: %s", (type, beginning) => {
    const config = `compute_environment: LOCAL_MACHINE\ndistributed_type: ${type}\ngpu_ids: 0,1\nnum_machines: 1\n`;
    const expected = `${beginning}at 10.0.0.4:29500, GPUs all: t.py`;
    const folder = join(home, ".cache/huggingface/accelerate");
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "default_config.yaml"), config);
    expect(said(2, 2)).toBe(`${expected} --lr 1`);

    rmSync(folder, { recursive: true });
    writeFileSync(join(home, "own.yaml"), config);
    expect(said(2, 2, typed('--config_file "$CONFIG"', { configFile: '"$CONFIG"' }))).toBe(expected);
  });

  it("follows the user's options", () => {
    expect(said(2, 1, typed("--use_fsdp", { isTold: true }))).toMatch(/^FSDP, 1 of 2 on node 1 /);
    expect(said(1, 4, typed("", { processes: "1" }))).toBe("one process that knows of no other");
  });

  it("does not train a separate model on each node if the user gives the number of processes of one node", () => {
    expect(said(2, 1, typed("", { processes: "1" }))).toMatch(
      /^ValueError: You need to use at least 2 processes/,
    );
  });
});

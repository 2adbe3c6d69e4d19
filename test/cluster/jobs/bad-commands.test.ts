import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { describeJob } from "../../../cli/commands/job/describe-job.ts";
import { whyNot } from "../../machine.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();

const asRoot = whyNot("root");

describe("a command that cannot run", () => {
  it("does not exist", async () => {
    const { firstLine, stderr } = await failed("train-modle --epochs 3");
    expect(firstLine).toMatch(/ failed with exit code 127: .*train-modle.* not found; .*PATH/);
    expect(stderr).toMatch(/train-modle.* not found\n$/);
  });

  it("needs a program that its node lacks, so no rank starts", async () => {
    const pyTorchSettings = {
      pythonInterpreterPath: "python9",
      pythonScriptFilePath: "t.py",
      processCount: 2,
    };
    const id = await mesh.submit({ name: "bad", slotsPerNode: 2, pyTorchSettings });
    const job = await mesh.client.wait(id, { signal: AbortSignal.timeout(60_000) });
    expect(describeJob(job).split("\n", 1)[0]).toMatch(/: n\d: python9: not found, PATH is \//);
    await expect(mesh.log(id)).rejects.toThrow("has not started; its state is");
  });

  it("is a script without the permission to run", async () => {
    const script = join(mesh.dir, "train.sh");
    writeFileSync(script, "echo never\n", { mode: 0o644 });
    const { firstLine, stderr } = await failed(script);
    expect(firstLine).toMatch(/ failed with exit code 126: .*train\.sh: Permission denied; .*chmod \+x$/);
    expect(stderr).toMatch(/train\.sh: Permission denied\n$/);
  });

  it("has a working folder that is missing", async () => {
    const workingDirectory = join(mesh.dir, "mising");
    const { firstLine } = await failed("true", { workingDirectory });
    expect(firstLine).toMatch(/ failed with exit code 126: .*cannot enter .*\/mising$/);
  });

  it.skipIf(asRoot !== undefined)("has a user that does not exist on the node (as root)", async () => {
    const { firstLine } = await failed("true", { runAs: "nobody-here" });
    expect(firstLine).toMatch(/ failed with exit code 126: .*nobody-here/);
  });

  it("uses up its limit of processes, and the node still runs other jobs", async () => {
    const { firstLine } = await failed("while :; do sleep 60 & done", { resources: { processes: 100 } });
    expect(firstLine).toMatch(/no more processes could be started: the job's limit is 100 per node/);
    await mesh.succeeded(await mesh.submit({ name: "next", customToolkitSettings: { commandLine: "true" } }));
  });

  /**
   * Runs a job with this command line. Returns the first line of `job show`, and what the command wrote to standard
   * error.
   */
  async function failed(
    commandLine: string,
    more: Readonly<Record<string, unknown>> = {},
  ): Promise<{ readonly firstLine: string; readonly stderr: string }> {
    const id = await mesh.submit({ name: "bad", customToolkitSettings: { commandLine }, ...more });
    const job = await mesh.client.wait(id, { signal: AbortSignal.timeout(60_000) });
    expect(job.state).toBe("failed");
    return { firstLine: describeJob(job).split("\n", 1)[0] ?? "", stderr: await mesh.log(id, "stderr") };
  }
});

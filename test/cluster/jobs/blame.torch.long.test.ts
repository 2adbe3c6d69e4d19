// Needs: torch
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { lastWords } from "../../../cli/commands/job/last-words.ts";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

describe("a rank of a PyTorch job that fails", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 3, slots: 2 });
  });
  afterAll(() => mesh?.stop());

  it.each(["0", "1"])(
    "is named as the cause, not the ranks that lost it, even if those end first: after %s s",
    async (seconds) => {
      const job = await mesh.client.wait(await submit(seconds));
      expect(job.reason).toMatch(/^task-2 on node n\d exited with code 1: ValueError: the shapes differ$/);
      expect(await lastWords(mesh.client, job)).toMatch(
        /^\nThe last lines of task-2 on standard error:\n {2}Traceback .*\n(?: {2}.*\n)* {2}ValueError: the shapes differ\n$/,
      );
    },
  );

  it("is not named as the cause if it failed because another node was lost", async () => {
    const id = await submit("never");
    await mesh.inState(id, "running");
    await mesh.until(async () => (await mesh.log(id)).split("\n").length === 5, "the ranks to meet");
    const { attempts } = await mesh.client.job(id);
    // An attempt before it was refused if the mesh of another test took its port.
    const running = attempts.length - 1;
    const last = mesh.daemon(attempts[running]?.parts[1]?.node ?? "");
    await last.killNode();
    await mesh.until(
      async () => (await mesh.client.job(id)).attempts.length > attempts.length,
      "the next attempt",
    );
    const lost = (await mesh.client.job(id)).attempts[running];
    expect(lost).toMatchObject({ outcome: "retried", reason: expect.stringContaining(last.name) });
    await mesh.client.cancel(id);
  });

  function submit(commandLineArgs: string): Promise<number> {
    const pythonScriptFilePath = join(import.meta.dirname, "../../harness/jobs/lost_rank.py");
    const script = { pythonInterpreterPath: SYSTEM_PYTHON, pythonScriptFilePath, commandLineArgs };
    const pyTorchSettings = { ...script, processCount: 4, communicationBackend: "Gloo" };
    return mesh.submit({ nodeCount: 2, pyTorchSettings });
  }
});

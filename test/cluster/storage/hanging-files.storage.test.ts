// Needs: root
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { hang, whyNoMounts } from "../../../daemon/guarded-fs/mounted.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/** More than the daemon's threads for files. */
const READERS = 20;

let mesh: TestMesh;

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 4 });
});

afterAll(() => mesh?.stop());

it("output on a file system that hangs blocks neither its readers nor the node, and the node reports it", async (context) => {
  if (whyNoMounts !== null) context.skip(whyNoMounts);
  const output = join(mesh.dir, "output");
  mkdirSync(output);
  const customToolkitSettings = { commandLine: "echo written; sleep 3600" };
  const id = await mesh.submit({ slotsPerNode: 1, stdOutErrPathPrefix: output, customToolkitSettings });
  const other = await mesh.submit({ slotsPerNode: 1, customToolkitSettings });
  const hasWritten = async (job: number): Promise<boolean> => (await mesh.log(job)) === "written\n";
  for (const job of [id, other]) {
    await mesh.inState(job, "running");
    await mesh.until(() => hasWritten(job), "the output");
  }
  const end = hang(output);
  try {
    const named = expect.stringContaining(`the file system on ${output} does not answer`);
    const reads = await Promise.allSettled(Array.from({ length: READERS }, () => mesh.log(id)));
    for (const read of reads) expect(read).toMatchObject({ status: "rejected", reason: { message: named } });
    expect(await hasWritten(other)).toBe(true);
    const [node] = await mesh.client.nodes();
    expect(node).toMatchObject({ state: "busy" });
    expect(JSON.stringify(node)).toContain(`the file system on ${output} does not answer`);
    const { exit } = mesh.client.execOnNode("n1", { commandLine: "true", onOutput: async () => undefined });
    expect(await exit).toEqual({ code: 0, reason: "" });
    const late = await mesh.submit({ slotsPerNode: 1, stdOutErrPathPrefix: output, customToolkitSettings });
    await mesh.until(async () => {
      const { attempts, state, reason } = await mesh.client.job(late);
      return JSON.stringify([attempts, state, reason]).includes(
        `the file system on ${output} does not answer`,
      );
    }, "the refusal of a job that would write there");
  } finally {
    end();
  }
  await mesh.until(() => hasWritten(id).catch(() => false), "the output again");
});

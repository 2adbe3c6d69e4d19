import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { borrowMesh } from "../../harness/shared-mesh.ts";
import { FRAMEWORKS_PREFIX, whyNot } from "../../machine.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const mesh = await borrowMesh();

/** All that the command prints. */
function gpumesh(line: string): Promise<string> {
  const env = { ...process.env, GPUMESH_CONTEXT: mesh.contextDir, GPUMESH_AGENT: "off" };
  return new Promise((resolve) => {
    execFile(process.execPath, [cliProgram, ...line.split(" ")], { env }, (_, out, err) =>
      resolve(out + err),
    );
  });
}

/** Rank 1 never gets its batch in the first attempt. */
const TRAINING = `import os, threading, torch, torch.distributed as dist
def load_batch():
    if dist.get_rank() == 1 and os.environ["GPUMESH_ATTEMPT"] == "1":
        threading.Event().wait()
    return torch.ones(4)
dist.init_process_group("gloo")
dist.all_reduce(load_batch())
os._exit(0)
`;

it("a hung job leaves the stacks of all ranks and the flight recorder's dump, and restarts", async (context) => {
  const lack = whyNot("frameworks");
  if (lack !== undefined) context.skip(lack);
  const script = join(mesh.dir, "train.py");
  writeFileSync(script, TRAINING);
  const id = await mesh.submit({
    nodeCount: 2,
    hangAfter: "5s",
    onHang: "restart",
    environmentVariables: { PATH: `${FRAMEWORKS_PREFIX}/bin:/usr/bin:/bin` },
    pyTorchSettings: { pythonScriptFilePath: script, communicationBackend: "gloo", processCount: 2 },
  });
  await mesh.client.wait(id);
  const [first] = (await mesh.succeeded(id)).attempts;
  expect(first?.reason).toContain(`gpumesh job files ${id} --attempt 1`);
  const [waiting = "", sleeping = ""] = first?.parts.map(({ node }) => node) ?? [];
  const read = (node: string, name: string) =>
    gpumesh(`job files cat ${id} logs/${name} --attempt 1 --node ${node}`);
  expect(await read(sleeping, `stacks-${sleeping}.txt`)).toMatch(/^rank 1, [^]*load_batch/m);
  expect(await read(waiting, `stacks-${waiting}.txt`)).toMatch(/^rank 0, [^]*all_reduce/m);
  expect(await read(waiting, "gloo_trace_rank_0")).toContain("gloo:all_reduce");
}, 300_000);

it("by default a hang is an event and a finding of doctor, and the job continues", async () => {
  const id = await mesh.submit({ name: "stuck", command: "sleep 600", hangAfter: "1s" });
  await mesh.until(async () => (await gpumesh("events")).includes("(stuck) hangs: "), "the event");
  expect(await gpumesh("doctor")).toContain(`gpumesh job stacks ${id}`);
  expect((await mesh.client.job(id)).state).toBe("running");
});

it("an action that could never happen is refused", async () => {
  expect(await gpumesh("run --on-hang fail --hang-after never -- true")).toMatch(
    /--hang-after.*would not fail the job/,
  );
});

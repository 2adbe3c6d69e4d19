import { execFile } from "node:child_process";
import { readFileSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../programs.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 2 });
  process.env["GPUMESH_CONTEXT"] = mesh.contextDir;
});
afterAll(() => mesh?.stop());

const gpumesh = (...words: readonly string[]) =>
  promisify(execFile)(process.execPath, [cliProgram, ...words]);

it("results that are kept on two nodes can be fetched after the node that made them is gone", async () => {
  const steps = [
    "mkdir $GPUMESH_OUTPUT_MODEL/best",
    "echo weights >$GPUMESH_OUTPUT_MODEL/best/model.pt",
    "ln -s best/model.pt $GPUMESH_OUTPUT_MODEL/latest",
    "chmod 750 $GPUMESH_OUTPUT_MODEL/best/model.pt",
    "echo trained",
  ];
  const id = await mesh.submit({
    slotsPerNode: 1,
    outputs: { keep: 2 },
    outputDirectories: [{ id: "MODEL", pathPrefix: "$GPUMESH_JOB_TEMP" }],
    customToolkitSettings: { commandLine: steps.join(" && ") },
  });
  const job = await mesh.succeeded(id);
  const before = await mesh.client.jobFiles(id);
  const node = job.attempts[0]?.parts[0]?.node ?? "";
  await mesh.daemon(node).kill();
  try {
    const after = await mesh.client.jobFiles(id);
    const sorted = (files: typeof after.files) => files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
    expect(sorted(after.files)).toEqual(sorted(before.files));
    expect(after.faults).toEqual([]);
    const to = join(mesh.dir, "got");
    await gpumesh("job", "files", "get", String(id), "--to", to);
    expect(readFileSync(join(to, "outputs/MODEL/best/model.pt"), "utf8")).toBe("weights\n");
    expect(readlinkSync(join(to, "outputs/MODEL/latest"))).toBe("best/model.pt");
    expect(readFileSync(join(to, "logs/stdout.txt"), "utf8")).toBe("trained\n");
    expect(statSync(join(to, "outputs/MODEL/best/model.pt")).mode & 0o777).toBe(0o750);
    expect((await gpumesh("job", "logs", String(id))).stdout).toBe("trained\n");
  } finally {
    await mesh.daemon(node).start();
  }
});

it("more copies than the mesh has nodes are refused at submit", async () => {
  const job = { outputs: { keep: 4 }, customToolkitSettings: { commandLine: "true" } };
  expect(await mesh.client.submit(JSON.stringify(job))).toMatchObject({
    faults: [{ path: "outputs.keep", allowed: "at most 3, the number of nodes in the mesh" }],
  });
});

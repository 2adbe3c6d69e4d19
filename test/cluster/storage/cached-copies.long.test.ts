import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let mesh: TestMesh;
let folder: string;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 4, slots: 1, pool: (number) => `n${number}` });
  folder = join(mesh.dir, "upload");
  mkdirSync(folder);
  writeFileSync(join(folder, "word"), "cached\n");
});
afterAll(() => mesh?.stop());

const putTree = () => mesh.client.putTree(folder, [{ type: "file", path: "word" }], { isCode: true });
const putTar = () =>
  mesh.client.putContent(async function* () {
    yield execFileSync("tar", ["-c", "word"], { cwd: folder });
  });

async function uploadCode(put: typeof putTar) {
  const code = await put();
  const submitTo = async (pool: string): Promise<number> => {
    const job = { name: "read", pool, customToolkitSettings: { commandLine: "cat word" } };
    const submitted = await mesh.client.submit(JSON.stringify(job), { code });
    if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
    return submitted.jobId;
  };
  return { keepers: code.nodes, submitTo };
}

async function uploadData() {
  const words = ["--context", mesh.contextDir, "data", "put", "words", folder];
  await promisify(execFile)(process.execPath, [cliProgram, ...words]);
  const job = {
    data: [{ name: "words" }],
    customToolkitSettings: { commandLine: "cat $GPUMESH_DATA_words/word" },
  };
  const [dataSet] = await mesh.client.dataSets();
  return { keepers: dataSet?.nodes ?? [], submitTo: (pool: string) => mesh.submit({ ...job, pool }) };
}

function loseCopiesOn(nodes: readonly string[]): void {
  for (const node of nodes)
    for (const store of ["contents", "block-store"])
      rmSync(join(mesh.daemon(node).folder, store), { recursive: true, force: true });
}

it.each([
  ["code", () => uploadCode(putTree)],
  ["code in chunks", () => uploadCode(putTar)],
  ["a data set", uploadData],
])("%s that both keepers have lost comes from a node that has cached it", async (_, upload) => {
  const { keepers, submitTo } = await upload();
  const [used = "", fresh = ""] = mesh.daemons.flatMap(({ name }) => (keepers.includes(name) ? [] : name));
  await mesh.succeeded(await submitTo(used));
  loseCopiesOn(keepers);
  const id = await submitTo(fresh);
  expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
  expect(await mesh.log(id)).toBe("cached\n");

  loseCopiesOn([used, fresh]);
  const late = await submitTo(keepers[0] ?? "");
  await expect
    .poll(async () => (await mesh.client.job(late)).attempts[0]?.reason, { timeout: 60_000 })
    .toContain(`no node could send a copy: bring back ${keepers.join(" or ")}, or upload`);
  await mesh.client.cancel(late);
});

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let mesh: TestMesh;
let folder: string;
beforeEach(async () => {
  mesh = await TestMesh.start({ daemons: 4, slots: 1, pool: (number) => `n${number}` });
  folder = join(mesh.dir, "project");
  mkdirSync(folder);
  writeFileSync(join(folder, "word"), "kept\n");
});
afterEach(() => mesh?.stop());

async function gpumesh(...words: readonly string[]): Promise<string> {
  const line = [cliProgram, "--context", mesh.contextDir, ...words];
  return (await promisify(execFile)(process.execPath, line, { cwd: folder })).stdout;
}

async function holdersOfData(): Promise<readonly string[]> {
  return (await mesh.client.dataSets())[0]?.nodes ?? [];
}

it("loses no data set, code, checkpoint, result or log while all nodes but one are removed", async () => {
  await gpumesh("data", "put", "words", ".");
  const save = "mkdir -p out; cp word out/model; cp word result; echo trained; sleep 3";
  await gpumesh("run", "--pool", "n1", "--upload", "--checkpoint", "out", "--", save);
  writeFileSync(join(folder, "word"), "queued\n");
  const read = "cat word $GPUMESH_DATA_words/word";
  await gpumesh(
    "run",
    "-d",
    "--pool",
    "n4",
    "--upload",
    "--data",
    "words",
    "--begin",
    "2099-01-01T00:00:00Z",
    "--",
    read,
  );
  for (const node of ["n1", "n2", "n3"]) expect(await gpumesh("node", "remove", node)).not.toContain("Lost");

  expect(await holdersOfData()).toEqual(["n4"]);
  expect(await mesh.log(1)).toBe("trained\n");
  expect(await gpumesh("job", "files", "cat", "1", "result")).toBe("kept\n");
  await gpumesh("job", "files", "get", "1", "--checkpoint");
  expect(readFileSync(join(folder, "job-1-checkpoint/model"), "utf8")).toBe("kept\n");
  await gpumesh("job", "update", "2", "--begin", "now");
  await mesh.succeeded(2);
  expect(await mesh.log(2)).toBe("queued\nkept\n");
  expect(await gpumesh("mesh", "storage")).toContain("Nothing lacks a copy");
});

it("replaces the copy of a dead node, and names what --now loses", async () => {
  await gpumesh("run", "--pool", "n3", "--no-upload", "--", "true");
  await gpumesh("data", "put", "words", ".");
  const first = await holdersOfData();
  const dead = first.find((node) => node !== "n3") ?? "";
  await mesh.daemon(dead).killNode();
  await mesh.until(async () => !(await holdersOfData()).includes(dead), "another copy");
  expect((await mesh.client.storage()).atRisk).toEqual([]);
  await mesh.daemon(dead).start();
  await mesh.untilWhole();
  expect(await gpumesh("node", "remove", "n3", "--now")).toContain(
    "Lost with it: the logs and results of job 1 (attempt 1 on n3)",
  );
});

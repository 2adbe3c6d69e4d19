// Needs: python
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";
import { repositoryRoot } from "../../machine.ts";

const mesh = await borrowMesh();
const project = mkdtempSync(join(tmpdir(), "gm-components-"));
cpSync(join(repositoryRoot, "examples/components"), project, { recursive: true });
afterAll(() => rmSync(project, { recursive: true }));

async function gpumesh(...words: readonly (string | number)[]): Promise<string> {
  const argv = [cliProgram, "--context", mesh.contextDir, ...words.map(String)];
  return (await promisify(execFile)(process.execPath, argv, { cwd: project })).stdout;
}

async function submit(components: object): Promise<number> {
  writeFileSync(join(project, "other.json"), JSON.stringify({ slots: 1, components }));
  return Number(await gpumesh("job", "submit", "other.json", "--upload"));
}

it("the example learns, and its log names the component of each line", async () => {
  const id = Number(await gpumesh("job", "submit", "job.yaml", "--upload"));
  const lines = (await gpumesh("job", "logs", "-f", id)).trimEnd().split("\n");
  expect(new Set(lines.map((line) => line.split(" ")[0]))).toEqual(new Set(["[gen]", "[reward]", "[train]"]));
  expect(await gpumesh("job", "logs", "grpo+train", "--tail", 1)).toBe("learned: mesh\n");
});

it("a server has its log, its commands and its port while the trainer waits", async () => {
  const id = await submit({
    gen: { command: "python3 serve.py gen", ready: { command: "false" } },
    train: { command: "true" },
  });
  for await (const piece of mesh.client.logs(id, { follow: true })) {
    expect(piece).toMatchObject({ kind: "data", component: "gen" });
    break;
  }
  expect(await gpumesh("job", "why", id)).toContain("waits for gen to be ready");
  expect(await gpumesh("job", "exec", `${id}+gen`, "--", "echo $GPUMESH_COMPONENT")).toBe("gen\n");
  const { components } = await mesh.client.job(id);
  const forward = await mesh.client.forward(components[1]?.id ?? 0, { port: 0, localPort: 0 });
  expect(await (await fetch(`http://127.0.0.1:${forward.localPort}`)).json()).toBe("ready");
  forward.close();
  await expect(gpumesh("job", "cancel", `${id}+gen`)).rejects.toThrow(`whole job: give ${id}`);
  await mesh.client.cancel(id, { now: true });
});

it("job show has the last lines of the component that has failed", async () => {
  const id = await submit({
    gen: { command: "printf 'first\\nsecond\\n' >&2; exit 3", ready: "port" },
    train: { command: "true" },
  });
  await mesh.client.wait(id);
  expect(await gpumesh("job", "show", id)).toContain(`of ${id}+gen on standard error:\n  first\n  second\n`);
});

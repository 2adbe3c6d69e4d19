// Needs: root, tmux
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { environmentFor } from "./shell.ts";

let mesh: TestMesh;
let env: ReturnType<typeof environmentFor>;

const tmux = (...words: readonly string[]): string =>
  execFileSync("tmux", ["-S", join(mesh.dir, "tmux"), ...words], { env, cwd: env.HOME, encoding: "utf8" });
const screen = (): string => tmux("capture-pane", "-p");
const type = (...keys: readonly string[]): string => tmux("send-keys", ...keys);
const submit = (name: string, commandLine: string): Promise<number> =>
  mesh.submit({ name, slotsPerNode: 1, customToolkitSettings: { commandLine } });

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 4 });
  env = environmentFor(mesh);
  tmux("new-session", "-d", "-x", "120", "-y", "24", "PS1='$ ' bash --norc");
});
afterAll(async () => {
  tmux("kill-server");
  await mesh?.stop();
});

it("top follows the jobs, and gives the screen back at Ctrl-C", async () => {
  // Keys that come before the prompt are echoed twice.
  await expect.poll(screen).toMatch(/^\$/);
  type("gpumesh top", "Enter");
  await expect.poll(screen).toContain("slots 0/4   jobs 0 running, 0 queued");
  await submit("training", "exec sleep 600");
  await expect.poll(screen).toMatch(/slots 1\/4 {3}jobs 1 running[^]*\n1 +training .*running/);
  type("C-c");
  await expect.poll(screen).toMatch(/^\$ gpumesh top\n\$\n/);
});

it("Tab completes commands, options and the names of nodes", async () => {
  type("clear; source <(gpumesh completion bash); echo loaded$?", "Enter");
  await expect.poll(screen).toContain("loaded0");
  type("gpumesh no", "d", "Tab", "dr", "Tab", "Tab", "--rea", "Tab");
  await expect.poll(screen).toContain("$ gpumesh node drain n1 --reason");
  type("C-u");
});

it("a download shows a bar, which is gone at the end", async () => {
  const id = await submit("large", 'head -c 300M /dev/zero >"$AZ_BATCHAI_JOB_TEMP/model.pt"');
  await mesh.succeeded(id);
  const all = join(mesh.dir, "all-output");
  tmux("pipe-pane", `cat >${all}`);
  type(`clear; gpumesh job files get ${id} model.pt; echo ended$?`, "Enter");
  await expect.poll(screen, { timeout: 60_000 }).toContain("ended0");
  expect(readFileSync(all, "utf8")).toMatch(/\r[█░]{24} fetching job \d+: \d+%/);
  expect(screen()).not.toContain("%");
});

import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chmodSync, chownSync, existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { writeBundle } from "../../package/bundle.ts";
import { AgentFolder } from "../agent-folder.ts";
import { TestMesh } from "../harness/test-mesh.ts";

let mesh: TestMesh;
let other: TestMesh;
let agents: AgentFolder;
const inMesh = (name: string): string => join(mesh.dir, name);

beforeAll(async () => {
  [mesh, other] = await Promise.all([
    TestMesh.start({ daemons: 1, slots: 4 }),
    TestMesh.start({ daemons: 1 }),
  ]);
  await writeBundle(inMesh("bundle"));
  // Only a command that calls the mesh by itself loads HTTP/2.
  const probe = `process.on("exit", () => process.moduleLoadList.includes("NativeModule http2") && require("fs").writeFileSync(process.env.ALONE, ""))`;
  writeFileSync(inMesh("probe.cjs"), probe);
  const program = `#!/bin/sh\nexec '${process.execPath}' -r '${inMesh("probe.cjs")}' '${inMesh("bundle/cli/main.cjs")}' "$@"`;
  writeFileSync(inMesh("gpumesh"), program, { mode: 0o755 });
});
afterAll(() => Promise.all([mesh?.stop(), other?.stop()]));
beforeEach(() => void (agents = new AgentFolder()));
afterEach(() => agents.remove());

function start(line: string, variables = {}, cwd = agents.path) {
  const own = {
    PATH: `${mesh.dir}:${process.env["PATH"]}`,
    GPUMESH_CONTEXT: mesh.contextDir,
    HOME: mesh.dir,
    ALONE: inMesh(randomUUID()),
  };
  const env = { ...process.env, ...agents.environment, ...own, ...variables };
  const child = spawn("bash", ["-o", "pipefail", "-c", line], {
    cwd,
    env,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name].on("data", (data) => (output[name] += String(data)));
  const ended = once(child, "close").then(() => ({
    code: child.exitCode,
    ...output,
    alone: existsSync(own.ALONE),
  }));
  return { child, output, ended };
}
const type = (...args: Parameters<typeof start>) => start(...args).ended;
const ALONE = { code: 0, alone: true };
const SERVED = { code: 0, alone: false };

async function startAgent(line = "gpumesh status"): Promise<number> {
  await expect.poll(() => type(line), { timeout: 60_000 }).toMatchObject(SERVED);
  return agents.pids()[0]!;
}

async function startRun() {
  const run = start("exec gpumesh run --slots 1 'echo $GPUMESH_JOB_ID; exec sleep 600'");
  await once(run.child.stdout, "data");
  const id = Number(run.output.stdout);
  onTestFinished(() => mesh.client.cancel(id, { now: true }).catch(() => undefined));
  return { ...run, id };
}

it("starts one agent for many commands, and none for two or when it is off", async () => {
  const many = "for _ in {1..6}; do gpumesh ps & done; wait";
  await type(many, { GPUMESH_AGENT: "off" });
  await type("gpumesh ps; gpumesh ps");
  expect(agents.pids()).toEqual([]);
  await type(many);
  expect(agents.pids()).toHaveLength(1);
});

it("holds no lock of the script that started it, and ends when gpumesh is uninstalled", async () => {
  await startAgent("(flock -n 200 && gpumesh ps) 200>lock");
  renameSync(inMesh("bundle"), inMesh("gone"));
  onTestFinished(() => renameSync(inMesh("gone"), inMesh("bundle")));
  await expect.poll(() => agents.pids()).toEqual([]);
  expect(readdirSync(agents.sockets)).toEqual(["recent"]);
});

it("leaves to themselves the commands that it would run differently", async () => {
  await startAgent();
  for (const line of [
    "umask 0137; gpumesh ps",
    "GPUMESH_JOB_ID=1 gpumesh ps",
    "gpumesh job submit <(echo '{customToolkitSettings: {commandLine: ls}}')",
    "mkdir code; cd code; echo a >a; gpumesh run --upload cat a",
    "mkdir gone; cd gone; rmdir ../gone; gpumesh ps",
  ])
    expect(await type(line), line).toMatchObject(ALONE);
  chmodSync(agents.sockets, 0o777);
  expect(await type("gpumesh ps")).toMatchObject(ALONE);
});

it("serves no other groups or namespace, and not from another user's folder", async ({ skip }) => {
  skip(process.geteuid?.() !== 0, "it needs root");
  await startAgent();
  expect(await type("setpriv --groups 12345 gpumesh ps")).toMatchObject(ALONE);
  expect(await type("unshare --mount gpumesh ps")).toMatchObject(ALONE);
  chownSync(agents.sockets, 12_345, 0);
  expect(await type("gpumesh ps")).toMatchObject(ALONE);
});

it("passes on Ctrl-C and long output, and outlasts a killed front and a closed pipe", async () => {
  const pid = await startAgent();
  const [interrupted, killed] = [await startRun(), await startRun()];
  killed.child.kill("SIGKILL");
  interrupted.child.kill("SIGINT");
  expect(await interrupted.ended).toMatchObject({ code: 130, alone: false });
  const count = "gpumesh run --slots 1 seq 500000";
  expect(await type(`${count} | head -1`)).toMatchObject({ ...SERVED, stdout: "1\n" });
  expect(await type(`${count} | cmp - <(seq 500000)`)).toMatchObject(SERVED);
  expect(agents.pids()).toEqual([pid]);
  // It ends only if nothing is left of these commands.
  process.kill(pid, "SIGTERM");
  await expect.poll(() => agents.pids()).toEqual([]);
  expect(await mesh.client.job(killed.id)).toMatchObject({ state: "running" });
});

it("serves logs, files and events, and leaves nothing of those that lose their reader", async () => {
  const pid = await startAgent();
  const upload = "mkdir code; cd code; gpumesh run -d --slots 1 --upload 'seq 500000; echo kept >result'";
  const id = Number((await type(upload)).stdout);
  await mesh.succeeded(id);
  for (const [line, stdout] of [
    [`gpumesh job logs ${id} | head -1`, "1\n"],
    [`gpumesh logs ${id} | cmp - <(seq 500000)`, ""],
    [`gpumesh job files get ${id} result --to "it's here" && cat "it's here/result"`, "kept\n"],
  ] as const)
    expect(await type(line), line).toMatchObject({ ...SERVED, stdout });
  const hidden = `umask 077; gpumesh job files get ${id} result && stat -c %a job-${id}`;
  expect(await type(hidden)).toMatchObject({ ...ALONE, stdout: "700\n" });
  const run = await startRun();
  for (const [words, signal, code] of [
    [`job logs -f ${run.id}`, "SIGINT", 130],
    [`job logs -f ${run.id}`, "SIGKILL", null],
    ["events -f", "SIGTERM", 0],
    ["events -f", "SIGHUP", null],
  ] as const) {
    const follower = start(`exec gpumesh ${words}`);
    await once(follower.child.stdout, "data");
    follower.child.kill(signal);
    expect(await follower.ended, `${words} ${signal}`).toMatchObject({ code, alone: false });
  }
  run.child.kill("SIGKILL");
  process.kill(pid, "SIGTERM");
  await expect.poll(() => agents.pids()).toEqual([]);
});

it("repeats no command of a killed agent, and does without a stale or stopped one", async () => {
  const pid = await startAgent();
  const run = await startRun();
  process.kill(pid, "SIGKILL");
  expect(await run.ended).toMatchObject({
    code: 1,
    alone: false,
    stderr: expect.stringContaining("agent ended"),
  });
  expect(await type("gpumesh ps")).toMatchObject(ALONE);
  const next = await startAgent();
  process.kill(next, "SIGSTOP");
  expect(await type("gpumesh ps")).toMatchObject(ALONE);
  process.kill(next, "SIGCONT");
  await expect.poll(() => agents.pids()).not.toContain(next);
});

it("gives 200 commands at once the results that they have without it", { timeout: 600_000 }, async () => {
  // The jobs wait, so that nothing depends on the moment.
  for (const each of [mesh, other])
    await each.inState(
      await each.submit({ customToolkitSettings: { commandLine: "exec sleep 900" } }),
      "running",
    );
  const lines = [
    "job submit --env A job.yaml",
    "run -d --env A cat job.yaml",
    "run -d --workdir sub ls",
    "job submit bad.yaml",
    "job show $A",
  ];
  const commands = Array.from({ length: 200 }, (_, nth) => {
    const [cwd, { client, contextDir }] = [inMesh(`folder ${nth}`), nth % 2 === 0 ? mesh : other];
    mkdirSync(join(cwd, "sub"), { recursive: true });
    writeFileSync(join(cwd, "job.yaml"), `{name: job-${nth}, command: cat job.yaml}`);
    writeFileSync(join(cwd, "bad.yaml"), `{field${nth}: 1}`);
    return async (setting: string) => {
      const variables = { GPUMESH_AGENT: setting, GPUMESH_CONTEXT: contextDir, A: `value-${nth}` };
      // The daemons share this machine, and must not starve.
      const {
        code,
        stdout,
        stderr: printed,
        alone,
      } = await type(
        `nice -n ${setting === "off" ? 0 : 15} gpumesh ${lines[nth % lines.length]}`,
        variables,
        cwd,
      );
      // A command that waits for the 199 others reports its progress.
      const stderr = printed.replaceAll(/^Still waiting for the mesh.*\n/gm, "");
      if (code !== 0) return { alone, code, stdout, stderr };
      // The rest names the job's number and its place in the queue.
      return {
        alone,
        code,
        notes: stderr.split(/^(?:job \d+ takes|Useful commands)/m)[0],
        spec: (await client.job(Number(stdout))).specJson,
      };
    };
  });
  await startAgent();
  const served = await Promise.all(commands.map((command) => command("")));
  expect(served.filter(({ alone }) => alone)).toEqual([]);
  expect(new Set(served.flatMap(({ spec }) => spec ?? [])).size).toBe(120);
  // 200 whole programs at once would take many GB.
  for (let first = 0; first < commands.length; first += 4) {
    const alone = await Promise.all(commands.slice(first, first + 4).map((command) => command("off")));
    expect(alone).toEqual(served.slice(first, first + 4).map((result) => ({ ...result, alone: true })));
  }
});

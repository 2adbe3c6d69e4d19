import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 2 });
});
afterAll(() => mesh?.stop());

/** Runs a line of the shell, in which `gpumesh` is the CLI with the owner's credentials. */
function type(line: string): Promise<{ code: number; stdout: string; stderr: string }> {
  const script = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }; ${line}`;
  const env = {
    PATH: process.env["PATH"],
    HOME: mesh.dir,
    GPUMESH_CONTEXT: mesh.contextDir,
    GPUMESH_AGENT: "off",
  };
  return new Promise((done) =>
    execFile("sh", ["-c", script], { cwd: mesh.dir, env }, (error, stdout, stderr) =>
      done({ code: Number(error?.code ?? 0), stdout, stderr }),
    ),
  );
}

async function does(line: string): Promise<string> {
  const { code, stdout, stderr } = await type(line);
  expect(code, `${line}\n${stderr}`).toBe(0);
  return stdout + stderr;
}

const RULES = `preemption: fair
defaults: {time: 4h}
limits: {time: 48h, priority: normal, idle: 2h}
setupTask: {commandLine: "echo 'a b'\\ntrue", secrets: {KEY: {secret: licence}}}
healthChecks: [{name: disk, commandLine: "true", intervalSeconds: 60}]
volumes: {team/data: /srv}
env: {LEVEL: "5"}
`;

it("an operator prints a pool's file, changes one setting, and gets back what a short file has removed", async () => {
  writeFileSync(join(mesh.dir, "rules.yaml"), RULES);
  await does("echo hunter2 | gpumesh secret set licence && gpumesh pool set team -f rules.yaml");
  const printed = await does("gpumesh pool show team --file | tee printed.yaml");
  expect(printed).toContain("secret: licence");
  expect(printed).not.toContain("hunter2");
  expect(await does("gpumesh pool set team -f printed.yaml")).toContain("unchanged");

  const told = await does("echo 'limits: {time: 72h}' | gpumesh pool set team -f -");
  expect(told).toContain("changed limits.time: 2d -> 3d");
  expect(told).toContain("removed limits.idle: 2h");
  await does(/^ +(gpumesh pool set team --set .*)/m.exec(told)?.[1] ?? "false");
  await does("gpumesh pool set team --set limits.time=48h");
  expect(await does("gpumesh pool show team --file")).toBe(printed);

  const removal = await does("gpumesh pool set team --set limits.idle=null --set limits.tme=null");
  expect(removal).toMatch(/removed limits.idle: 2h\nwarning: it had no setting limits.tme/);
  expect(await type("gpumesh pool set team --set limits.tme=1h")).toMatchObject({ code: 2 });
  await does("for n in A B C; do gpumesh pool set team --set env.$n=1 & done; wait");
  const { env } = JSON.parse(await does("gpumesh pool show team --file -o json"));
  expect(env).toEqual({ LEVEL: "5", A: "1", B: "1", C: "1" });

  const { stdout: login } = await type("gpumesh user create bob");
  const asBob = `export GPUMESH_CONTEXT=$PWD/bob; ${login.trim()} && gpumesh pool show team --file`;
  expect(await type(asBob)).toMatchObject({ code: 1, stderr: expect.stringContaining("operator") });
});

it.each([
  [
    "notify add ops --command true --on node --user ann",
    "notify add ops --command true",
    "removed ops.user: ann",
  ],
  ["provider set own programs --secret KEY=key", "provider set own programs", "removed secrets.KEY: key"],
  [
    "fileserver create fs --node n1 --path $PWD/a",
    "fileserver create fs --node n2 --path $PWD/a",
    "changed node: n1 -> n2",
  ],
  [
    "mesh backup-schedule $PWD/programs --keep 99 --passphrase-file phrase",
    "mesh backup-schedule $PWD/programs --passphrase-file phrase",
    "changed keep: 99 ->",
  ],
])("after %s, %s says what it has replaced", async (first, second, change) => {
  await does("mkdir -p programs; for n in create delete list; do echo '#!/bin/sh' >programs/$n; done");
  await does("echo a long enough passphrase | tee phrase | gpumesh secret set key");
  expect(await does(`gpumesh ${first}`)).not.toContain("replaced");
  expect(await does(`gpumesh ${second}`)).toContain(change);
});

it("a new pool has fair preemption until an operator switches it, and names the terms of a penalty", async () => {
  expect(await does("gpumesh pool show default")).toMatch(/^preemption +fair, minRunTime: 30m$/m);
  await does("gpumesh pool set default --set preemption=priority");
  await does("echo '{}' | gpumesh pool set default -f -");
  expect(await does("gpumesh pool show default")).toMatch(/^preemption +priority$/m);
  expect(await does("gpumesh pool set default --set preemption=fair")).toContain("priority -> fair");

  const wide = { command: "sleep 600", nodes: 2, slots: 2, time: "10h" };
  const running = await mesh.submit(wide);
  await mesh.inState(running, "running");
  const queued = await mesh.submit(wide);
  expect(await does(`gpumesh job why ${queued}`)).toMatch(/for its size .* for the share of the pool/s);
  expect(await does("gpumesh shares")).toMatch(
    /FOR-HOLDING +FOR-USAGE +PENALTY\n(.*\n)*default +admin .* 5d +\w+ +5d\n/,
  );
  await does(`gpumesh cancel ${queued} ${running}`);
  await mesh.inState(running, "cancelled");
});

it("an empty node moves to another pool, follows only that pool's settings, and stays there after a restart", async () => {
  const node = async () => (await mesh.client.nodes()).find(({ name }) => name === "n2");
  const untilState = (state: string) =>
    mesh.until(async () => (await node())?.state === state, `n2 to be ${state}`);
  const setup = `until test -e ${mesh.dir}/set-up; do sleep 0.1; done`;
  await does(`gpumesh pool set big --set 'setupTask.commandLine=${setup}' --set env.POOL=big`);

  const busy = await mesh.submit({ command: "sleep 600", nodes: 2 });
  await mesh.inState(busy, "running");
  expect(await type("gpumesh node move n2 big")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`job ${busy}`),
  });
  await does(`gpumesh cancel ${busy}`);
  await mesh.inState(busy, "cancelled");

  await does("gpumesh pool set default --set healthChecks.old.commandLine=exit\\ 1");
  await untilState("unhealthy");
  const gang = await mesh.submit({ command: "true", nodes: 2 });
  expect(await does("gpumesh node move n2 spare")).toMatch(
    new RegExp(`pool spare is new[^]*such as ${gang}`),
  );
  await untilState("idle");

  await does("gpumesh node move n2 big");
  const job = await mesh.submit({ command: "echo $POOL", pool: "big" });
  expect((await mesh.client.job(job)).reason).toContain("setup task has not finished");
  await does("touch set-up");
  await mesh.succeeded(job);
  expect(await mesh.log(job)).toContain("big");

  await mesh.daemon("n2").kill();
  await mesh.daemon("n2").start();
  await mesh.succeeded(await mesh.submit({ command: "true", pool: "big" }));

  // The pool's settings are older than the move, and a failed prolog must count all the same.
  await does(`gpumesh pool set hooked --set 'prolog=exit 1' && gpumesh node move n2 hooked`);
  await mesh.submit({ command: "true", pool: "hooked" });
  await untilState("unhealthy");
  await does("gpumesh pool set default --set healthChecks=null && gpumesh node move n2 default");
  await mesh.succeeded(gang);
});

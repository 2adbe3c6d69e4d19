// Needs: root
import { execSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { isFrozenProcess } from "../../../daemon/executor/processes/command-group.ts";
import { call, serve, startComponentsMesh } from "./components.fixture.ts";

const { mesh, project, gpumesh, submit, listProcesses } = await startComponentsMesh(3);

const SERVER = { pool: "cpus", gpus: 0, slots: 1, ready: "/health", command: serve() };
const ASK = `echo why >question; ${call("gen", "/ask")}`;

const untilLogged = (component: string, text: string): Promise<void> =>
  mesh.until(async () => (await gpumesh("job", "logs", component).catch(String)).includes(text), text);

it("the trainer starts within a second of its last server's readiness", async () => {
  const train = { gpus: 1, command: "echo training $(date +%s%3N); sleep 600" };
  const id = await submit({ components: { gen: SERVER, train } });
  await untilLogged(`${id}+train`, "training");
  const readyAtMs = (await mesh.client.job(id)).components[1]?.readyAtMs ?? 0;
  expect(Number((await mesh.log(id)).split(" ")[1]) - readyAtMs).toBeLessThan(1_000);
  await mesh.client.cancel(id);
  await mesh.client.wait(id);
});

it.each([
  ["its daemon has restarted", ["n1"], false],
  ["all daemons were away for longer than their leases", ["n1", "n2", "n3"], true],
])("a prepared trainer serves its folder again when %s, and then starts", async (_, names, pauses) => {
  const again = join(mesh.dir, `again-${names.length}`);
  const load = `echo loading; until [ -e ${again} ]; do sleep 0.1; done; touch loaded; ${serve("loaded")}`;
  const components = { gen: { ...SERVER, command: load }, train: { gpus: 1, command: ASK } };
  await mesh.leaderAmong(["n2", "n3"]);
  const id = await submit({ checkpoint: "out", components });
  await untilLogged(`${id}+gen`, "loading");
  await Promise.all(names.map((name) => mesh.daemon(name).kill()));
  if (pauses) await mesh.until(() => listProcesses(id).some(isFrozenProcess), "the pause");
  await Promise.all(names.map((name) => mesh.daemon(name).start()));
  writeFileSync(again, "");
  expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
  expect(await gpumesh("job", "logs", `${id}+train`)).toBe("gen why\n");
});

it("a server that never gets ready fails the job, and its files are results", async () => {
  const gen = { ...SERVER, readyTimeout: "2s", command: "echo no weights >server.log; sleep 600" };
  const id = await submit({ components: { gen, train: { gpus: 1, command: "true" } } });
  expect((await mesh.client.wait(id)).reason).toMatch(/component gen: .*not ready/);
  expect((await mesh.client.jobFiles(id)).files.map(({ path }) => path)).toContain("code/server.log");
  expect(listProcesses(id)).toEqual([]);
});

it("a trainer that ignores the stop holds its server only for the grace period", async () => {
  const train = { gpus: 1, command: "trap : TERM; echo training; while :; do sleep 0.1; done" };
  const id = await submit({ stopGrace: "2s", components: { gen: SERVER, train } });
  await untilLogged(`${id}+train`, "training");
  await mesh.client.cancel(id);
  await mesh.inState(id, "cancelled");
  expect(listProcesses(id)).toEqual([]);
});

it("a server on the trainer's node that writes all the time holds up no checkpoint", async () => {
  const gen = {
    gpus: 1,
    ready: "/health",
    command: `while :; do echo >>out/requests.log; done & ${serve()}`,
  };
  const train = { gpus: 1, command: "echo 1 >out/model; touch $GPUMESH_CHECKPOINT_MARK; sleep 600" };
  const id = await submit({ checkpoint: "out", components: { gen, train } });
  await mesh.until(async () => ((await mesh.client.job(id)).checkpoint?.bytes ?? 0) > 0, "a checkpoint");
  await mesh.client.cancel(id);
  await mesh.client.wait(id);
});

it.each([
  ["on its node", { gpus: 1 }],
  ["on another machine", { pool: "cpus", gpus: 0 }],
])("the job resumes from the mark of a component beside the main one, %s", async (_, place) => {
  const marked = join(mesh.dir, `marked-${place.gpus}`);
  const command = `[ $GPUMESH_ATTEMPT = 1 ] || exec cat out/a out/b
    echo 1 | tee out/a >out/b; touch $GPUMESH_CHECKPOINT_MARK
    until [ -e ${marked} ]; do sleep 0.1; done; echo 2 >out/a; echo half; sleep 600`;
  const evaluate = { gpus: 1, command: "[ $GPUMESH_ATTEMPT != 1 ] || sleep 600" };
  const id = await submit({ checkpoint: "out", components: { evaluate, train: { ...place, command } } });
  await mesh.until(async () => (await mesh.client.job(id)).checkpoint?.declared === true, "the mark");
  writeFileSync(marked, "");
  await untilLogged(`${id}+train`, "half");
  await gpumesh("job", "requeue", id);
  await mesh.succeeded(id);
  expect(await gpumesh("job", "logs", `${id}+train`)).toBe("1\n1\n");
});

it("each component has the environment of its own setup, and a setup that would lose a file fails the job", async () => {
  const install = (name: string) => `echo ${name} >$GPUMESH_SETUP_DIR/name`;
  const gen = { ...SERVER, setup: install("gen"), command: `cp $GPUMESH_SETUP_DIR/name of-gen; ${serve()}` };
  const train = { gpus: 1, setup: install("train"), command: "cat of-gen $GPUMESH_SETUP_DIR/name" };
  const id = await submit({ components: { gen, train } });
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("gen\ntrain\n");

  const lossy = await submit({ components: { gen: { ...gen, setup: "echo 1 >built.so" }, train } });
  const { state, reason } = await mesh.client.wait(lossy);
  expect([state, reason]).toEqual(["failed", expect.stringMatching(/component gen: .*"built.so"/)]);
});

it("one setup for all fails the job if it gives the components different files", async () => {
  const components = { gen: { ...SERVER, env: { MODEL: "reward" } }, train: { gpus: 1, command: "true" } };
  const id = await submit({ setup: "echo $MODEL >model", components });
  expect((await mesh.client.wait(id)).reason).toMatch(/component gen: .*"model"/);
});

it("one setup for all may clone a repository, whose files the job changes before it resumes", async () => {
  const origin = join(mesh.dir, "origin");
  const commit = "git add . && git -c user.name=a -c user.email=a@example.com commit -m a";
  execSync(`git init -q ${origin} && cd ${origin} && echo 1 >notes && ${commit}`);
  const train = `[ $GPUMESH_ATTEMPT = 1 ] || exec cat lib/notes
    echo 2 >lib/notes; touch out/model $GPUMESH_CHECKPOINT_MARK; sleep 600`;
  const components = { gen: { ...SERVER, env: { OWN: "1" } }, train: { gpus: 1, command: train } };
  const id = await submit({ setup: `git clone -q ${origin} lib`, checkpoint: "out", components });
  await mesh.until(async () => (await mesh.client.job(id)).checkpoint?.declared === true, "a checkpoint");
  await gpumesh("job", "requeue", id);
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("2\n");
});

it("all components read the project's data and the job's inputs, with or without one folder", async () => {
  mkdirSync(join(project, "prompts"));
  for (const file of ["prompts/1", "vocabulary"]) writeFileSync(join(project, file), `${file}\n`);
  const earlier = await submit({ gpus: 0, command: "echo tuned >weights" });
  const read = "cat prompts/1 vocabulary weights";
  const near = { gpus: 1, ready: "/health", command: `${read}; ${serve()}` };
  const far = { pool: "cpus", gpus: 0, nodes: 2, everyNode: true, command: read };
  const components = { near, far, train: { gpus: 1, command: read } };
  for (const shared of [true, false]) {
    const id = await submit({
      shared,
      data: ["prompts", "vocabulary"].map((name) => ({ name, path: name, upload: true })),
      inputsFrom: [earlier],
      components,
    });
    await mesh.succeeded(id);
    const log = await gpumesh("job", "logs", id);
    expect(log.match(/prompts\/1|vocabulary|tuned/g), log).toHaveLength(12);
  }
});

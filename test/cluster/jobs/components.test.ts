// Needs: root
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { call, serve, startComponentsMesh } from "./components.fixture.ts";

const { mesh, gpumesh, submit, listProcesses } = await startComponentsMesh(2);

const NOTE = 'echo "$PWD $GPUMESH_JOB_ID $GPUMESH_CHECKPOINT_DIR $GPUMESH_RESUMED" >facts.$GPUMESH_COMPONENT';
const NOTE_GPUS = "echo $CUDA_VISIBLE_DEVICES >gpus.$GPUMESH_COMPONENT";

/** `gen` shares the trainer's node, and `reward` mounts the folder on another one. */
const withServers = (train: string) => ({
  gen: { gpus: 4, ready: "/health", command: `${NOTE}; ${NOTE_GPUS}; ${serve()}` },
  reward: { pool: "cpus", gpus: 0, ready: "/health", command: `${NOTE}; ${serve()}` },
  train: { gpus: 4, command: `${NOTE}; ${NOTE_GPUS}; ${train}` },
});
const ASK = `echo $GPUMESH_ATTEMPT >question; ${call("gen", "/ask")}; ${call("reward", "/ask")}`;

it("components share a node's GPUs and one folder, whose results have the files of all", async () => {
  const report = "cat answer.gen answer.reward; sort -u facts.*; cat gpus.* | tr , '\\n' | sort -u | wc -l";
  const id = await submit({ checkpoint: "out", components: withServers(`${ASK}; ${report}`) });
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toMatch(new RegExp(`^(?:gen 1\nreward 1\n){2}(/\\S+) ${id} \\1/out \n8\n$`));
  const { files } = await mesh.client.jobFiles(id);
  expect(files.map(({ path }) => path)).toEqual(
    expect.arrayContaining(["code/answer.gen", "code/answer.reward"]),
  );
  expect(listProcesses(id)).toEqual([]);
});

it("at a preemption the trainer saves while its servers answer, and they find that save at their next start", async () => {
  const save = `save() { sleep 1; (${ASK}) >saving && mv saving out/saved; exit; }; trap save TERM`;
  const train = `[ $GPUMESH_ATTEMPT = 1 ] || exec cat out/saved seen.gen seen.reward
    ${save}; echo training; while :; do sleep 0.1; done`;
  const { gen, reward, ...others } = withServers(train);
  const look = "cat ${GPUMESH_RESUMED:+$GPUMESH_CHECKPOINT_DIR/saved} /dev/null >seen.$GPUMESH_COMPONENT";
  const looking = (server: typeof gen) => ({ ...server, command: `${look}; ${server.command}` });
  const components = { gen: looking(gen), reward: looking(reward), ...others };
  const id = await submit({ priority: "low", checkpoint: "out", savesOnNotice: true, components });
  await mesh.inState(id, "running");
  await mesh.until(async () => (await mesh.log(id)).includes("training"), "the handler");
  expect(listProcesses(id)).not.toEqual([]);
  await mesh.succeeded(await mesh.submit({ gpus: 1, priority: "high", command: "true" }));
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("gen 1\nreward 1\n".repeat(3));
  expect(listProcesses(id)).toEqual([]);
});

it("a server that exits restarts all, which uses one retry", async () => {
  const train = `[ $GPUMESH_ATTEMPT = 2 ] || { ${call("reward", "/exit")}; sleep 600; }; ${ASK}`;
  const id = await submit({ retries: 1, components: withServers(train) });
  const { attempts } = await mesh.succeeded(id);
  expect(attempts.map(({ reason }) => reason)).toEqual([expect.stringContaining("component reward"), ""]);
  expect(await gpumesh("job", "logs", `${id}+train`)).toBe("gen 2\nreward 2\n");
  expect(listProcesses(id)).toEqual([]);
});

it("two jobs on a node that holds one and a half run one after the other", async () => {
  const components = {
    gen: { gpus: 3, ready: "/health", command: serve() },
    train: { gpus: 2, command: `until [ -e ${mesh.dir}/go ]; do sleep 0.1; done` },
  };
  const [first, second] = [await submit({ components }), await submit({ components })];
  await mesh.inState(first, "running");
  expect((await mesh.client.job(second)).state).toBe("queued");
  expect(listProcesses(second)).toEqual([]);
  writeFileSync(join(mesh.dir, "go"), "");
  for (const id of [first, second]) expect((await mesh.succeeded(id)).attempts).toHaveLength(1);
});

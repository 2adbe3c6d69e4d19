import { execFile } from "node:child_process";
import { hash, randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { HubService } from "../../harness/hub-service.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const TOKEN = "hf_of_ann_0123456789";
const weights = randomBytes(12_000_000);

let mesh: TestMesh;
let hub: HubService;
let home: string;
beforeAll(async () => {
  [mesh, hub] = await Promise.all([TestMesh.start({ daemons: 3, slots: 2 }), HubService.start()]);
  home = join(mesh.dir, "home");
  mkdirSync(join(home, ".cache/huggingface"), { recursive: true });
  writeFileSync(join(home, ".cache/huggingface/token"), `${TOKEN}\n`);
});
afterAll(() => Promise.all([mesh?.stop(), hub?.close()]));

async function gpumesh(words: readonly string[], variables = {}): Promise<string> {
  const env = {
    PATH: process.env["PATH"],
    HOME: home,
    GPUMESH_CONTEXT: mesh.contextDir,
    HF_ENDPOINT: hub.url,
  };
  const options = { cwd: home, env: { ...env, ...variables } };
  return (await promisify(execFile)(process.execPath, [cliProgram, ...words], options)).stdout;
}

async function run(data: string, words: readonly string[], variables = {}): Promise<number> {
  return Number(await gpumesh(["run", "-d", "--slots", "1", "--data", data, ...words], variables));
}

it("one node downloads a gated model while the job is queued, through a change of leader, for every job", async () => {
  const repository = hub.add("org/llm", { access: "gated", readers: [TOKEN] });
  repository.commit({
    "config.json": "first",
    "model.safetensors": weights,
    "original/big.pth": weights.subarray(1),
  });
  // The download outlasts the checks below, also on a slow machine.
  hub.bytesPerSecond = 10_000;
  const data = "hf://org/llm,exclude=original/";
  const command =
    'cd $GPUMESH_DATA_llm; echo $(ls; cat config.json) $(sha256sum <model.safetensors) "$HF_TOKEN"';
  const first = await run(data, ["--nodes", "3", "--every-node", "--", command]);
  const second = await run(data, ["--array", "0-1", "--", command]);
  repository.commit({ "config.json": "second" });
  const progress = /waits for the download of hf:\/\/org\/llm: [\d.]+ \w+ of 12.0 MB.*, on (\w+)/;
  await mesh.until(async () => progress.test((await mesh.client.job(first)).reason), "the progress");
  expect(await gpumesh(["job", "why", String(second)])).toMatch(progress);
  expect(await mesh.client.job(first)).toMatchObject({ state: "queued", attempts: [] });
  expect(JSON.stringify(await mesh.client.job(first))).not.toContain(TOKEN);

  const leader = await mesh.leader();
  await leader.stop();
  hub.bytesPerSecond = Infinity;
  await leader.start();
  await Promise.all([mesh.succeeded(first), mesh.succeeded(second)]);
  const line = `config.json model.safetensors first ${hash("sha256", weights)} - \n`;
  expect(await mesh.log(first)).toBe(line.repeat(3));
  expect([...hub.served.keys()].toSorted()).toEqual(["org/llm/config.json", "org/llm/model.safetensors"]);
  expect(hub.tokensAtCdn).toEqual([]);
  expect(mesh.logs()).not.toContain(TOKEN);

  const servedBefore = hub.bytesServed;
  repository.readers.delete(TOKEN);
  repository.readers.add("hf_renewed");
  const rerun = (variables: object) =>
    gpumesh(["job", "rerun", String(first)], { HF_TOKEN: "hf_renewed", ...variables });
  await expect(rerun({ HF_ENDPOINT: "http://127.0.0.1:1" })).rejects.toThrow("your token may not read it");
  const again = Number(await rerun({}));
  repository.readers.add(TOKEN);
  await mesh.succeeded(again);
  expect(await mesh.log(again)).toBe(line.repeat(3));
  await expect(run(data, ["--", "true"], { HF_TOKEN: "hf_of_ben" })).rejects.toThrow(
    `org/llm is gated, and your token may not read it: accept its licence at ${hub.url}/org/llm`,
  );
  expect(hub.bytesServed).toBe(servedBefore);
});

it("all trials of a sweep get the commits of its submit", async () => {
  const repositories = ["a", "b"].map((name) =>
    hub.add(`datasets/org/${name}`, { access: "private", readers: [TOKEN] }),
  );
  for (const [nth, one] of repositories.entries()) one.commit({ rows: `rows ${nth}` });
  const job = {
    slotsPerNode: 1,
    data: [{ name: "set", from: "hf://datasets/org/parameters['SET']", path: "in" }],
    command: "cat in/rows",
  };
  const file = { name: "sets", atOnce: 1, parameters: { SET: { values: ["a", "b"] } }, job };
  writeFileSync(join(home, "sweep.json"), JSON.stringify(file));
  const sweep = Number(await gpumesh(["sweep", "create", "sweep.json"]));
  for (const one of repositories) one.commit({ rows: "later" });
  await mesh.until(async () => (await mesh.client.sweep(sweep)).ended === true, "the sweep's end");
  expect([await mesh.log(sweep + 1), await mesh.log(sweep + 2)]).toEqual(["rows 0", "rows 1"]);
});

function submit(data: object, secrets = {}) {
  const job = { slotsPerNode: 1, command: "true", data: [{ name: "model", ...data }] };
  return mesh.client.submit(JSON.stringify(job), {
    secrets: { "hub.endpoint": hub.url, HF_TOKEN: TOKEN, ...secrets },
  });
}

it.each([
  [{ from: "hf://org/lmm" }, {}, "has no model org/lmm: check the name"],
  [{ from: "hf://org/llm@v9" }, {}, "org/llm has no branch, tag or commit v9"],
  [{ from: "hf://org/llm", include: ["*.gguf"] }, {}, "include and exclude choose none of its files"],
  [{ from: "hf://org/llm" }, { HF_TOKEN: "" }, "then set HF_TOKEN, or run hf auth login"],
  [{ from: "hf://org/llm" }, { "hub.endpoint": "http://127.0.0.1:1" }, "cannot reach 127.0.0.1:1"],
])("refuses %o with %o at the submit", async (data, secrets, message) => {
  await expect(submit(data, secrets)).rejects.toThrow(message);
});

it("asks the mirror that the job's own variable names, without a token for another one", async () => {
  const job = { command: "true", env: { HF_ENDPOINT: hub.url }, data: [{ name: "m", from: "hf://org/llm" }] };
  const secrets = { HF_TOKEN: "hf_for_another" };
  await expect(mesh.client.submit(JSON.stringify(job), { secrets })).rejects.toThrow(
    `export HF_ENDPOINT=${hub.url}`,
  );
  expect(hub.requests.map(({ token }) => token)).not.toContain(secrets.HF_TOKEN);
});

it("asks the shell's endpoint, although the job takes another one from a variable of the shell", async () => {
  const words = ["--env", "HF_ENDPOINT=http://127.0.0.1:1/${RUN}", "--", "true"];
  await expect(run("hf://org/none", words, { RUN: "a" })).rejects.toThrow("has no model org/none");
});

it("asks the shell's endpoint, although a batch script's env file names another one", async () => {
  writeFileSync(join(home, "other.env"), "HF_ENDPOINT=http://127.0.0.1:1\n");
  writeFileSync(join(home, "train.sbatch"), "#!/bin/bash\n#SBATCH -n 1\ntrue\n");
  const words = ["job", "submit", "train.sbatch", "--data", "hf://org/none", "--env-file", "other.env"];
  await expect(gpumesh(words)).rejects.toThrow("has no model org/none");
});

it("waits out a rate limit that is longer than a call", async () => {
  hub.add("org/small").commit({ "config.json": "{}" });
  hub.faults.push({ kind: "rate limit", seconds: 2, url: "org/small" });
  expect(await submit({ from: "hf://org/small" })).toMatchObject({ kind: "submitted" });
  expect(hub.faults).toEqual([]);
});

it("refuses a model that no disk could hold", async () => {
  const repository = hub.add("org/huge");
  const { files } = repository.find(repository.commit({ "model.safetensors": "" }))!;
  Object.assign(files.get("model.safetensors")!, { size: 1e15 });
  await expect(submit({ from: "hf://org/huge" })).rejects.toThrow(
    /has [\d.]+ [PT]B.* largest disk .*include=/,
  );
});

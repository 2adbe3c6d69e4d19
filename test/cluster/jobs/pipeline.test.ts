import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();
const project = mkdtempSync(join(mesh.dir, "pipeline-"));

const gpumesh = (...words: readonly (string | number)[]) =>
  promisify(execFile)(process.execPath, [cliProgram, ...words.map(String)], {
    cwd: project,
    env: { ...process.env, GPUMESH_CONTEXT: mesh.contextDir },
  });

it("the jobs of one submit pass files by name, on copies of the folder", async () => {
  writeFileSync(join(project, "fit.sh"), "echo weights >fitted");
  writeFileSync(join(project, "fit.yaml"), "{name: fit, command: sh fit.sh}");
  writeFileSync(join(project, "score.yaml"), "{inputsFrom: [fit], command: grep weights fitted}");
  expect((await gpumesh("job", "plan", "score.yaml", "fit.yaml")).stdout).toContain(
    "score.yaml waits: needs fit to succeed",
  );
  const { stdout } = await gpumesh("job", "submit", "score.yaml", "fit.yaml");
  const [score = 0, fit = 0] = stdout.split("\n").map(Number);
  await mesh.succeeded(score);
  const paths = (await mesh.client.jobFiles(fit)).files.map(({ path }) => path);
  expect(paths.filter((path) => path.startsWith("code/"))).toEqual(["code/fitted"]);
  expect((await gpumesh("job", "show", score)).stdout).toMatch(new RegExp(`inputs from +${fit}\n`));
});

it("a chain continues a training in one checkpoint directory, with the user's edits", async () => {
  const start = async (...words: readonly (string | number)[]) =>
    Number((await gpumesh("run", "-d", "--slots", 1, "--upload", ...words)).stdout);
  const train = "n=$(($(cat out/*.pt || echo 0) + $(cat step))); rm -f out/*.pt; echo $n >out/step-$n.pt";
  writeFileSync(join(project, "step"), "1");
  const first = await start("--checkpoint", "out", "--", `${train}; echo 5 >step; exit 1`);
  await expect(gpumesh("job", "wait", first)).rejects.toHaveProperty("code", 1);
  writeFileSync(join(project, "step"), "10");
  const next = ["--checkpoint", "out", "--after", `afternotok:${first}`];
  await expect(start(...next, "--", train)).rejects.toThrow(`--resume-from ${first}`);
  const second = await start(...next, "--resume-from", first, "--", train);
  const score = await start("--after", second, "--", "ls out; cat step");
  await mesh.succeeded(score);
  expect(await mesh.log(score)).toBe("step-11.pt\n10");
});

it("a map gets its items as the earlier job left them, and keeps the user's edits and deletions", async () => {
  for (const name of ["a.item", "b.item", "notes"]) {
    writeFileSync(join(project, name), "raw\n");
    utimesSync(join(project, name), 1e9, 1e9);
  }
  const clean = "sed -i s/raw/clean/ *.item notes";
  const first = Number((await gpumesh("run", "-d", "--slots", 1, "--upload", "--", clean)).stdout);
  await mesh.succeeded(first);
  rmSync(join(project, "notes"));
  writeFileSync(join(project, "b.item"), "edited\n");
  const options = ["--upload", "--slots", 1, "--batch", 1, "--after", first, "--over", "*.item"];
  const { stdout } = await gpumesh(
    "map",
    "-d",
    ...options,
    "--",
    "test ! -e notes && find {items} -newermt 2020-01-01 -exec cat {} +",
  );
  await mesh.succeeded(Number(stdout));
  for (const [task, text] of ["clean\n", "edited\n"].entries()) {
    expect((await gpumesh("job", "logs", `${Number(stdout)}_${task}`)).stdout).toBe(text);
    const shown = await gpumesh("job", "show", `${Number(stdout)}_${task}`);
    expect(shown.stdout.includes("so did you")).toBe(task === 1);
  }
});

it("a resumed job passes on no save that the first one had begun after its last checkpoint", async () => {
  const train = `mkdir -p saves; rm -f saves/*.ckpt; echo whole >saves/epoch=$GPUMESH_JOB_ID.ckpt; touch "$GPUMESH_CHECKPOINT_MARK"
    [ -n "$GPUMESH_RESUMED" ] || { until [ -e ${project}.go ]; do sleep 0.1; done; echo half >saves/epoch=0.ckpt; exit 1; }`;
  const start = async (...words: readonly (string | number)[]) =>
    Number((await gpumesh("run", "-d", "--slots", 1, "--upload", ...words)).stdout);
  const first = await start("--checkpoint", "saves", "--", train);
  await expect
    .poll(async () => (await mesh.client.job(first)).checkpoint?.bytes, { timeout: 60_000 })
    .toBeGreaterThan(0);
  writeFileSync(`${project}.go`, "");
  await mesh.client.wait(first);
  const resumed = Number((await gpumesh("job", "rerun", "--resume", first)).stdout);
  const score = await start("--after", resumed, "--", "cat saves/*.ckpt");
  await mesh.succeeded(score);
  expect(await mesh.log(score)).toBe("whole\n");
});

it("a job waits for a server and calls it, a forward follows the server's restart, and a silent one fails", async () => {
  const serve =
    "http.createServer((_, out) => out.end(process.env.GPUMESH_ATTEMPT)).listen(process.env.PORT)";
  const ask = "fetch('http://' + process.env.GPUMESH_ADDRESS_llm).then((r) => r.text()).then(console.log)";
  const node = (script: string) => ({ gpus: 0, command: `${process.execPath} -e "${script}"` });
  const ready = { command: 'test -n "$PORT"' };
  const idle = { gpus: 0, command: "echo loading weights; sleep 600" };
  const llm = await mesh.submit({ name: "llm", ready: "/health", ...node(serve) });
  const reward = await mesh.submit({ name: "reward", ready, ...idle });
  const silent = await mesh.submit({ ready: "port", readyTimeout: "1s", ...idle });
  const client = await mesh.submit({ after: [`ready:${llm}`, `ready:${reward}`], ...node(ask) });
  await mesh.client.wait(client);
  await mesh.succeeded(client);
  expect((await gpumesh("job", "logs", client)).stdout).toBe("1\n");
  expect((await gpumesh("job", "why", llm)).stdout).toMatch(/ready at \S+:30\d{3}/);

  const forward = await mesh.client.forward(llm, { port: 0 });
  onTestFinished(() => forward.close());
  const read = () => fetch(`http://127.0.0.1:${forward.localPort}`).then((answer) => answer.text(), String);
  expect(await read()).toBe("1");
  await mesh.client.requeueJob(llm);
  await mesh.until(async () => (await read()) === "2", "the second attempt's answer");

  const { state, reason } = await mesh.client.wait(silent);
  expect([state, reason]).toEqual(["failed", expect.stringMatching(/not ready within 1s.*loading weights/)]);
});

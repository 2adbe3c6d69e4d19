// Needs: python
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { runInProject } from "./job-folders-suite.ts";

const RUN = "gpumesh run --gpus 0";
const LIMIT_MB_PER_S = 4;
const PYTHON_CLIENT = fileURLToPath(new URL("../../../clients/python", import.meta.url));

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 3,
    slots: 2,
    beforeStart: (daemon) =>
      daemon.configure({ transferLimit: LIMIT_MB_PER_S, ...(daemon.name === "n1" && { httpPort: 7486 }) }),
  });
});
afterAll(() => mesh?.stop());

const type = async (script: string): Promise<string> => (await runInProject(mesh, script)).stdout.trim();
const readLog = async (id: string): Promise<string> => mesh.log((await mesh.succeeded(Number(id))).id);

async function finish(options: string, command: string): Promise<string> {
  const id = await type(`${RUN} -d --upload ${options} -- '${command}'`);
  await type(`gpumesh job wait ${id}`);
  return id;
}

it("a folder of a job's results outlasts that job in a rerun, and under a name", async () => {
  const write =
    "mkdir -p out/7 out/best; echo weights >out/7/w; ln -s ../7/w out/best/w; echo state >out/optimizer";
  const source = await finish("--name base", write);
  const show = "cd $GPUMESH_DATA_best; ls; cat w";
  const reader = await finish("--data job://base/out/best", show);
  await type("gpumesh data put best --from-job base out/best");
  await expect(type(`${RUN} --data job://base/best -- true`)).rejects.toThrow(`job files ${source}`);
  expect(await type(`gpumesh job show ${reader}`)).toContain(`job://${source}/out/best`);
  const reading = JSON.stringify({ command: "true", data: [{ name: "m", from: "job://base/out" }] });
  const pipeline = await mesh.client.submitAll([
    { jobFile: "{name: base, command: train}" },
    { jobFile: reading },
  ]);
  expect(pipeline[1]).toMatchObject({ faults: [{ found: "base, a job of the same submit" }] });
  await type(`gpumesh job remove --yes ${source}`);

  await expect(type(`${RUN} --data job://${source}/out/best -- true`)).rejects.toThrow("was removed");
  const later = await type(`gpumesh job rerun ${reader} --set retries=1; ${RUN} -d --data best -- '${show}'`);
  const logs = await Promise.all([reader, ...later.split("\n")].map(readLog));
  expect(logs).toEqual(Array.from({ length: 3 }, () => "w\nweights\n"));
});

it("an array task is a source, and the tasks and trials that read it get the same files", async () => {
  const array = await finish("--array 0-1", "mkdir out; echo task $GPUMESH_ARRAY_INDEX >out/w");
  await expect(type(`${RUN} --data job://${array}/out -- true`)).rejects.toThrow(`such as ${array}_0`);
  const read = `--data job://${array}_1/out:in`;
  const [tasks, sweep] = [
    await finish(`${read} --array 0-1`, "cat in/w"),
    await finish(`${read} --param x=a,b`, "cat in/w"),
  ];
  const trials = (await mesh.client.jobs({ sweep: Number(sweep) })).jobs.map(({ id }) => id);
  for (const job of [`${tasks}_0`, `${tasks}_1`, ...trials])
    expect(await type(`gpumesh job logs ${job}`)).toBe("task 1");
  expect(trials).toHaveLength(2);
});

it("the shards of nodes with separate folders come together, from a save and from the results", async () => {
  const save =
    'mkdir -p out; echo $GPUMESH_NODE_INDEX >out/rank$GPUMESH_NODE_INDEX.pt; touch beside "$GPUMESH_CHECKPOINT_MARK"';
  const gang = await type(
    `${RUN} -d --upload --nodes 2 --slots 1 --every-node --no-shared --checkpoint out -- '${save}; sleep 900'`,
  );
  const read = (from: string) => type(`${RUN} --slots 1 --data ${from}:in -- 'ls -A in; cat in/*'`);
  expect(await read(await type(`gpumesh job wait ${gang} --checkpoint --after ''`))).toBe(
    "rank0.pt\nrank1.pt\n0\n1",
  );
  await type(`gpumesh job cancel ${gang}; ! gpumesh job wait ${gang} --checkpoint`);
  expect(await read(`job://${gang}/out`)).toBe("rank0.pt\nrank1.pt\n0\n1");
});

it("a copy that takes longer than a call shows its progress, and outlasts the leader", async () => {
  const source = await finish(
    "",
    `mkdir out; cd out; head -c ${8 * LIMIT_MB_PER_S}000000 /dev/urandom >w; sha256sum w >sums`,
  );
  const submit = runInProject(mesh, `${RUN} -d --data job://${source}/out:in -- 'cd in; sha256sum -c sums'`);
  const shown = Promise.withResolvers<void>();
  submit.child.stderr?.on(
    "data",
    (text: string) => /still copying .* of 32.0 MB/.test(text) && shown.resolve(),
  );
  await Promise.race([shown.promise, submit.then(() => expect.unreachable("no progress was shown"))]);
  const leader = await mesh.leader();
  await leader.kill();
  await leader.start();
  expect(await readLog((await submit).stdout)).toBe("w: OK\n");
});

it("the Python client waits for such a copy too", async () => {
  const source = await finish("", `mkdir out; head -c ${3 * LIMIT_MB_PER_S}000000 /dev/urandom >out/w`);
  const job = {
    slots: 1,
    command: "wc -c <$GPUMESH_DATA_m/w",
    data: [{ name: "m", from: `job://${source}/out` }],
  };
  const { url, token } = await mesh.client.createApiToken("nightly", { role: "operator" });
  const login = [url, token, join(mesh.contextDir, "ca.pem")].map((word) => JSON.stringify(word)).join();
  const script = `import gpumesh; gpumesh._RETRY_SECONDS = 0; print(gpumesh.connect(${login}).submit(${JSON.stringify(job)}))`;
  const id = await type(`PYTHONPATH=${PYTHON_CLIENT} python3 -B - <<'EOF'\n${script}\nEOF`);
  expect(await readLog(id)).toBe("12000000\n");
});

it("results that no node has any more are refused, with the way to make them again", async () => {
  const source = await finish("", "mkdir out; echo 1 >out/w");
  await mesh.until(async () => {
    for (const { folder } of mesh.daemons)
      for (const path of ["jobs", "contents/results"])
        rmSync(join(folder, path, `${source}.1`), { recursive: true, force: true });
    const refusal = await type(`${RUN} -d --data job://${source}/out -- true`).catch(String);
    return refusal.includes(`have expired or were deleted; to make them again: gpumesh job rerun ${source}`);
  }, "the refusal");
});

it("a named folder has the inherited files, and the submit names the uploads that it leaves out", async () => {
  await type("mkdir -p corpus; echo secret >corpus/.env");
  const first = await finish("--array 0-1", "echo $GPUMESH_ARRAY_INDEX | tee corpus/rows.csv >corpus/gone");
  const second = await finish(`--after ${first}`, "echo 2 >corpus/val; rm corpus/gone");
  const submit = await runInProject(mesh, `${RUN} -d --data job://${second}/corpus:in -- ls -A in/`);
  expect(submit.stderr).toMatch(/warning: .* leaves out the uploads .*corpus\/\.env/);
  expect(await readLog(submit.stdout)).toBe("rows.000000.csv\nrows.000001.csv\nval\n");
  const put = await runInProject(mesh, `gpumesh data put corpus --from-job ${second} corpus`);
  expect(put.stderr).toMatch(/has 3 files.*warning: .*corpus\/\.env/s);

  await expect(type(`${RUN} --upload --after ${first} -- cat corpus/rows.csv`)).rejects.toThrow(
    "read corpus/rows.*.csv",
  );
  await type(`gpumesh job remove --yes ${first}`);
  const own = `job://${second}/code/corpus`;
  await expect(type(`${RUN} --data job://${second}/corpus:in -- true`)).rejects.toThrow(`give ${own}`);
  expect(await readLog(await finish(`--data ${own}:in`, "ls -A in/"))).toBe("val\n");
});

it("a failed job's whole folder is refused if it has half a save", async () => {
  const marked = join(mesh.dir, "marked");
  const train = `mkdir -p out; echo 1 >out/a.pt; touch $GPUMESH_CHECKPOINT_MARK; until [ -e ${marked} ]; do sleep 0.1; done; echo 2 >out/a.pt; exit 1`;
  const job = await type(`${RUN} -d --upload --checkpoint out -- '${train}'`);
  await type(`gpumesh job wait ${job} --checkpoint --after 0; touch ${marked}; ! gpumesh job wait ${job}`);
  const whole = `job://${job}@save1/out`;
  await expect(type(`${RUN} --data job://${job}:in -- true`)).rejects.toThrow(`give ${whole}`);
  expect(await readLog(await finish(`--data ${whole}:in`, "cat in/a.pt"))).toBe("1\n");
  expect(await readLog(await finish(`--data job://${job}/code:in`, "cat in/out/a.pt"))).toBe("2\n");
});

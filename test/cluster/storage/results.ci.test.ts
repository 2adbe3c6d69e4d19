// Needs: root
import { execFile, execFileSync } from "node:child_process";
import { readFileSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

let mesh: TestMesh;
beforeAll(async () => {
  // A nearly full disk takes no second copies, and this machine's may be one.
  mesh = await TestMesh.start({ daemons: 3, slots: 2, beforeStart: (daemon) => daemon.moveToOwnDisk("2g") });
  process.env["GPUMESH_CONTEXT"] = mesh.contextDir;
});
afterAll(() => mesh?.stop());

const gpumesh = (...words: readonly string[]) =>
  promisify(execFile)(process.execPath, [cliProgram, ...words]);

it("inputs never bring another job's saves into the checkpoint directory, and each advice works", async () => {
  const stage = (more: object) => mesh.submit({ slotsPerNode: 1, command: "cat out/*/*", ...more });
  const save = "mkdir -p out/checkpoint-9 && echo sft >out/checkpoint-9/state";
  const [named, unnamed] = [
    await stage({ command: save, checkpoint: "out" }),
    await stage({ command: save }),
  ];
  await mesh.succeeded(named);
  await expect(stage({ inputsFrom: [named], checkpoint: "out" })).rejects.toThrow(`--resume-from ${named}`);
  const late = await mesh.inState(await stage({ inputsFrom: [unnamed], checkpoint: "out" }), "failed");
  expect(late.reason).toMatch(/put checkpoint-9\/state into .* --checkpoint stage2$/);
  expect(late.attempts).toHaveLength(1);
  for (const advised of [
    { inputsFrom: [named], checkpoint: "stage2" },
    { inputsFrom: [named], checkpoint: "out", resumeFrom: named },
  ]) {
    const id = await stage(advised);
    await mesh.succeeded(id);
    expect(await mesh.log(id)).toBe("sft\n");
  }
});

it("files in ./tmp and ./shared are results and inputs, and those in TMPDIR are not", async () => {
  const write = "mkdir -p tmp shared && echo a >>tmp/model && echo b >>shared/x && touch $TMPDIR/key";
  // The first job starts in the attempt's folder, and the second in a folder like that of uploaded code.
  const first = await mesh.submit({ slotsPerNode: 1, command: write });
  const command = `cat tmp/model shared/x && ${write}`;
  const second = await mesh.submit({ slotsPerNode: 1, inputsFrom: [first], command });
  await mesh.succeeded(second);
  expect(await mesh.log(second)).toBe("a\nb\n");
  for (const id of [first, second]) {
    const paths = (await mesh.client.jobFiles(id)).files.map(({ path }) => path);
    expect(paths.filter((path) => path.startsWith("code/")).toSorted()).toEqual([
      "code/shared/x",
      "code/tmp/model",
    ]);
  }
});

it("by default, results can be fetched after the node that made them is gone", async () => {
  const steps = [
    "mkdir $GPUMESH_OUTPUT_MODEL/best",
    "echo weights >$GPUMESH_OUTPUT_MODEL/best/model.pt",
    "ln -s best/model.pt $GPUMESH_OUTPUT_MODEL/latest",
    "chmod 750 $GPUMESH_OUTPUT_MODEL/best/model.pt",
    "echo draft >tmp/model.pt",
    "echo trained",
  ];
  const id = await mesh.submit({
    slotsPerNode: 1,
    outputDirectories: [{ id: "MODEL", pathPrefix: "$GPUMESH_JOB_TEMP" }],
    customToolkitSettings: { commandLine: steps.join(" && ") },
  });
  const job = await mesh.succeeded(id);
  const before = await mesh.client.jobFiles(id);
  const node = job.attempts[0]?.parts[0]?.node ?? "";
  const lacksCopy = async () =>
    (await mesh.client.storage()).atRisk.some(({ title }) => title.includes(`job ${id} `));
  await mesh.until(async () => !(await lacksCopy()), "the second copy");
  await mesh.daemon(node).kill();
  try {
    const after = await mesh.client.jobFiles(id);
    const sorted = (files: typeof after.files) => files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
    expect(sorted(after.files)).toEqual(sorted(before.files));
    expect(after.faults).toEqual([]);
    const to = join(mesh.dir, "got");
    await gpumesh("job", "files", "get", String(id), "--to", to);
    expect(readFileSync(join(to, "outputs/MODEL/best/model.pt"), "utf8")).toBe("weights\n");
    expect(readFileSync(join(to, "tmp/model.pt"), "utf8")).toBe("draft\n");
    expect(readlinkSync(join(to, "outputs/MODEL/latest"))).toBe("best/model.pt");
    expect(readFileSync(join(to, "logs/stdout.txt"), "utf8")).toBe("trained\n");
    expect(statSync(join(to, "outputs/MODEL/best/model.pt")).mode & 0o777).toBe(0o750);
    expect((await gpumesh("job", "logs", String(id))).stdout).toBe("trained\n");
  } finally {
    await mesh.daemon(node).start();
  }
});

const sh = (script: string): string =>
  execFileSync("sh", ["-ec", script], { cwd: mesh.dir, encoding: "utf8" });
/** As a bad disk does, in the second block by default. */
const spoil = (path: string, at = 4_500_000) =>
  sh(
    `touch -r ${path} time; printf X | dd bs=1 seek=${at} conv=notrunc status=none of=${path}; touch -r time ${path}`,
  );

async function train(keep: number) {
  const id = await mesh.submit({
    slotsPerNode: 1,
    outputs: { keep },
    customToolkitSettings: { commandLine: "seq 800000 >model" },
  });
  // A node that the last test has restarted may cost the job an attempt.
  const attempt = (await mesh.succeeded(id)).attempts.at(-1)!.number;
  const file = (await mesh.client.jobFiles(id)).files.find(({ path }) => path === "code/model")!;
  await mesh.until(async () => (await mesh.client.jobFileDigests(id, file)).length > 0, "the digests");
  const daemon = mesh.daemon(file.node);
  const get = () => gpumesh("job", "files", "get", String(id), "model", "--to", join(mesh.dir, `got${id}`));
  return { id, daemon, get, model: join(daemon.folder, `jobs/${id}.${attempt}/code/model`) };
}

it("a damaged result comes from its other holder, and is repaired after a read or by the audit", async () => {
  const { id, daemon, model, get } = await train(2);
  const right = readFileSync(model);
  const repairs = () => daemon.log().split("repaired damage").length - 1;
  spoil(model);
  await get();
  expect(readFileSync(join(mesh.dir, `got${id}/model`)).equals(right)).toBe(true);
  await mesh.until(() => repairs() === 1, "the repair");

  spoil(model);
  await mesh.succeeded(
    await mesh.submit({
      inputsFrom: [id],
      customToolkitSettings: { commandLine: "seq 800000 | cmp - model" },
    }),
  );
  await daemon.stop();
  await daemon.start();
  await mesh.until(() => readFileSync(model).equals(right), "the audit");
});

it("an only copy that is damaged comes only on request, and an edited one with a note", async () => {
  const { id, model, get } = await train(1);
  sh(`cp -p ${model} right`);
  spoil(model);
  await expect(get()).rejects.toThrow(/is damaged on node .* --unchecked/);
  sh(`${process.execPath} ${cliProgram} job files cat ${id} model --unchecked | cmp - ${model}`);

  sh(`cp -p right ${model}`);
  spoil(sh(`ls got${id}/.*.part`).trim(), 5);
  await get();
  sh(`cmp right got${id}/model; echo edited >${model}`);
  expect(await gpumesh("job", "files", "cat", String(id), "model")).toMatchObject({
    stdout: "edited\n",
    stderr: expect.stringContaining("changed after the job ended"),
  });
});

it("a result that has vanished comes from its other holder, or is named", async () => {
  const [kept, only] = await Promise.all([train(2), train(1)]);
  sh(`rm ${kept.model} ${only.model}`);
  await kept.get();
  sh(`seq 800000 | cmp - got${kept.id}/model`);
  const customToolkitSettings = { commandLine: "seq 800000 | cmp - model" };
  await mesh.succeeded(await mesh.submit({ inputsFrom: [kept.id], customToolkitSettings }));
  await expect(only.get()).rejects.toThrow("has no file code/model on this node");
});

it("more copies than the mesh has nodes are refused at submit", async () => {
  const job = { outputs: { keep: 4 }, customToolkitSettings: { commandLine: "true" } };
  expect(await mesh.client.submit(JSON.stringify(job))).toMatchObject({
    faults: [{ path: "outputs.keep", allowed: "at most 3, the number of nodes in the mesh" }],
  });
});

it("a node with a damaged only copy can be removed, and the file stays damaged", async () => {
  const { id, daemon, model, get } = await train(1);
  spoil(model);
  sh(`cp ${model} spoilt`);
  await gpumesh("node", "remove", daemon.name);
  await expect(get()).rejects.toThrow(new RegExp(`is damaged on node (?!${daemon.name},)`));
  sh(`${process.execPath} ${cliProgram} job files cat ${id} model --unchecked | cmp - spoilt`);
});

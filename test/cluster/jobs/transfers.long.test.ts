import { execFile } from "node:child_process";
import { hash, randomBytes } from "node:crypto";
import { chmodSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { withChildren } from "../../bench/process-use.ts";
import { commandOf } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

const BYTES = 40_000_000;
/** In MB/s. It leaves two seconds to interrupt a transfer. */
const LIMIT = 20;
const model = randomBytes(BYTES);
const digest = hash("sha256", model);
const user = process.getuid?.() === 0 ? { runAs: "nobody" } : {};

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 2,
    pool: (number) => `n${number}`,
    beforeStart: (daemon) => daemon.configure({ transferLimit: LIMIT }),
  });
  chmodSync(mesh.dir, 0o755);
  mkdirSync(join(mesh.dir, "data"));
  writeFileSync(join(mesh.dir, "data/model"), model);
});
afterAll(() => mesh?.stop());

const gpumesh = (...words: readonly string[]) =>
  promisify(execFile)(process.execPath, [cliProgram, ...words, "--context", mesh.contextDir]);

/** Kills the node's transfer process once a file of this pattern exists. */
async function interrupt(node: string, pattern: string): Promise<void> {
  await mesh.until(() => globSync(join(mesh.dir, pattern)).length > 0, pattern);
  const pids = withChildren(mesh.daemon(node).pid).filter((pid) => commandOf(pid).endsWith("\0transfer\0"));
  expect(pids).toHaveLength(1);
  process.kill(pids[0]!, "SIGKILL");
}

it("an upload and its second copy obey the limit, and resume after their processes are killed", async () => {
  const begunAt = performance.now();
  let sent = 0;
  const [tree] = await Promise.all([
    mesh.client.putTree(join(mesh.dir, "data"), [{ type: "file", path: "model" }], {
      onProgress: ({ sentBytes }) => {
        // The kill waits until the client has heard of a block.
        if ((sent = sentBytes) > 0) writeFileSync(join(mesh.dir, "begun"), "");
      },
    }),
    interrupt("n1", "begun").then(() => interrupt("n2", "n2/block-store/blocks/*")),
  ]);
  expect(sent).toBeLessThan(BYTES);
  expect(performance.now() - begunAt).toBeGreaterThan((1.8 * BYTES) / LIMIT / 1_000);
  await mesh.client.setDataSet("model", tree);
  const commandLine = "sha256sum <$GPUMESH_DATA_model/model";
  const id = await mesh.submit({
    ...user,
    pool: "n2",
    data: [{ name: "model" }],
    customToolkitSettings: { commandLine },
  });
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toContain(digest);
});

it("job files get fetches a checkpoint of many files", async () => {
  const commandLine = `head -c 5000000 ${mesh.dir}/data/model >out/é; for n in $(seq 1100); do echo $n >out/$n; done
    touch "$GPUMESH_CHECKPOINT_MARK"; sleep 600`;
  const id = await mesh.submit({
    ...user,
    pool: "n1",
    checkpoint: "out",
    customToolkitSettings: { commandLine },
  });
  await mesh.until(
    async () => ((await mesh.client.job(id)).checkpoint?.bytes ?? 0) > 5_004_000,
    "a checkpoint",
  );
  const { stderr } = await gpumesh(
    "job",
    "files",
    "get",
    String(id),
    "--checkpoint",
    "--to",
    join(mesh.dir, "got"),
  );
  expect(stderr).toContain("1101 files");
  expect(readFileSync(join(mesh.dir, "got/é")).equals(model.subarray(0, 5_000_000))).toBe(true);
  expect(readFileSync(join(mesh.dir, "got/1100"), "utf8")).toBe("1100\n");
  await mesh.client.cancel(id);
});

it("kept results and a download resume, and the job keeps its attempt", async () => {
  const commandLine = `cp ${mesh.dir}/data/model .`;
  const id = await mesh.submit({
    ...user,
    pool: "n2",
    outputs: { keep: 2 },
    customToolkitSettings: { commandLine },
  });
  await interrupt("n2", `n1/contents/results/${id}.new-*/code/model`);
  expect((await mesh.succeeded(id)).attempts).toHaveLength(1);

  await mesh.daemon("n2").killNode();
  const { files } = await mesh.client.jobFiles(id);
  const [file, to] = [files.find(({ path }) => path === "code/model")!, join(mesh.dir, "copy")];
  const [left] = await Promise.all([
    mesh.client.downloadJobFiles(id, [{ file, to }]),
    interrupt("n1", "copy"),
  ]);
  expect([left, hash("sha256", readFileSync(to))]).toEqual([[], digest]);
});

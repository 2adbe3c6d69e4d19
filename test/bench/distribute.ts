import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { filesOfFolder } from "../../cli/commands/submit/code/files-of-folder.ts";
import { packFolder } from "../../cli/commands/submit/code/pack-folder.ts";
import { writeBundle } from "../../package/bundle.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { table } from "../../cli/output/table.ts";
import { repositoryRoot } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const EDITS = 3;
const PROJECTS = {
  "200 files of 1 MB": (folder: string) => {
    for (let file = 0; file < 200; file++) fs.writeFileSync(join(folder, `part-${file}`), randomBytes(1e6));
  },
  "a source tree": (folder: string) => {
    for (const layer of ["cli", "daemon", "scheduler"])
      fs.cpSync(join(repositoryRoot, layer), join(folder, layer), { recursive: true });
  },
};
const SMALL_FILE_BYTES = 3_000;
const FILES_PER_FOLDER = 1_000;

/**
 * Runs a project on 8 bundled daemons, then edits one small file and runs it again. Times each from the upload until the
 * job starts, beside `rsync -a` over ssh to all nodes at once. After an edit, each of rsync's nodes also makes a private copy. Counts
 * the bytes that leave the sender, beside those of a tar file in chunks. Needs root, rsync and openssh-server.
 *
 * `--only-data` does the same with a data folder of small files, from the start of `gpumesh run --data` until the job has run. For the edit, rsync
 * makes a new version with `--link-dest`.
 *
 *   --nodes N     the number of daemons (8)
 *   --files N     the number of small files (100,000)
 *   --only-data   measures the data folder instead of the projects
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: {
      nodes: { type: "string", default: "8" },
      files: { type: "string", default: "100000" },
      "only-data": { type: "boolean", default: false },
    },
  });
  const nodes = Number(values.nodes);
  if (!Number.isInteger(nodes) || nodes < 1)
    throw new Error(`--nodes wants a whole number from 1 on: ${values.nodes}`);
  await using stack = new AsyncDisposableStack();
  const bundle = stack.use(fs.mkdtempDisposableSync(join(tmpdir(), "gm-bundle-"))).path;
  await writeBundle(bundle);
  const options = { daemons: nodes, slots: 1, program: () => join(bundle, "daemon/main.js") };
  const mesh = stack.adopt(await TestMesh.start(options), (started) => started.stop());
  await setUpSsh(mesh.dir);
  const rows = [];
  for (const [project, fill] of values["only-data"] ? [] : Object.entries(PROJECTS)) {
    const folder = fs.mkdtempSync(join(mesh.dir, "project-"));
    fill(folder);
    rows.push({ project, step: "first run", ...(await measure(mesh, folder, 0)) });
    const edits = [];
    for (let edit = 1; edit <= EDITS; edit++) edits.push(await measure(mesh, folder, edit));
    rows.push({ project, step: "edit", ...medianByRatio(edits) });
  }
  const heads = ["project", "step", "ms", "rsync", "ratio", "bytes sent", "in chunks", "ratio"];
  const cells = rows.map(({ project, step, ms, rsyncMs, bytes, chunkBytes }) =>
    [
      project,
      step,
      ms,
      rsyncMs,
      (ms / rsyncMs).toFixed(2),
      bytes,
      chunkBytes,
      (bytes / chunkBytes).toFixed(2),
    ].map(String),
  );
  const cliProgram = join(bundle, "cli/main.js");
  const data = values["only-data"] ? await measureData(mesh, cliProgram, Number(values.files)) : [];
  for (const { step, ms, rsyncMs } of data)
    cells.push(
      [`${values.files} small files`, step, ms, rsyncMs, (ms / rsyncMs).toFixed(2), "", "", ""].map(String),
    );
  return { table: table(heads, cells, 120), result: { rows, data } };
}

async function measureData(mesh: TestMesh, cliProgram: string, files: number) {
  const project = fs.mkdtempSync(join(mesh.dir, "project-"));
  const folder = join(project, "images");
  for (let file = 0; file < files; file++) {
    const parent = join(folder, `class-${Math.floor(file / FILES_PER_FOLDER)}`);
    if (file % FILES_PER_FOLDER === 0) fs.mkdirSync(parent, { recursive: true });
    fs.writeFileSync(join(parent, `${file}.jpg`), randomBytes(SMALL_FILE_BYTES));
  }
  const gpumesh = `HOME=${mesh.dir} GPUMESH_AGENT=off GPUMESH_CONTEXT=${mesh.contextDir} ${process.execPath} ${cliProgram}`;
  const job = `${gpumesh} run --nodes ${mesh.daemons.length} --gpus 0 --data ./images -- test -s images/class-0/0.jpg`;
  const time = async (lines: readonly string[]): Promise<number> => {
    await sh("sync -f .", project);
    const begunAtMs = Date.now();
    await Promise.all(lines.map((line) => sh(line, project)));
    return Date.now() - begunAtMs;
  };
  const compare = async (step: string, version: number) => {
    const copies = mesh.daemons.map(({ name }) => {
      const earlier = version === 0 ? "" : `--link-dest ${project}.${name}.${version - 1}`;
      return `rsync -a ${earlier} -e "ssh -q -F ../ssh-config" images/ node:${project}.${name}.${version}`;
    });
    return { step, ms: await time([job]), rsyncMs: await time(copies) };
  };
  const first = await compare("first run", 0);
  const unchanged = [];
  for (let round = 0; round < EDITS; round++) unchanged.push(await compare("unchanged", 0));
  const edits = [];
  for (let edit = 1; edit <= EDITS; edit++) {
    fs.appendFileSync(join(folder, "class-0/0.jpg"), "edit");
    edits.push(await compare("edit", edit));
  }
  return [first, medianByRatio(unchanged), medianByRatio(edits)];
}

function medianByRatio<Row extends { readonly ms: number; readonly rsyncMs: number }>(
  rows: readonly Row[],
): Row {
  return rows.toSorted((a, b) => a.ms / a.rsyncMs - b.ms / b.rsyncMs)[Math.floor(rows.length / 2)] as Row;
}

/** Neither pays for the other's writes to the disk. */
async function measure(mesh: TestMesh, folder: string, edit: number) {
  fs.appendFileSync(join(folder, "train.py"), `print(${edit})\n`);
  await sh("sync -f .", folder);
  const ours = await runJob(mesh, folder);
  const chunkBytes = await sendChunks(mesh, folder);
  await sh("sync -f .", folder);
  return { ...ours, chunkBytes, rsyncMs: await rsync(mesh, folder, edit > 0) };
}

async function runJob(mesh: TestMesh, folder: string) {
  const begunAtMs = Date.now();
  let bytes = 0;
  const code = await mesh.client.putTree(folder, filesOfFolder(folder).files, {
    isCode: true,
    cacheFolder: join(mesh.dir, "cache"),
    onProgress: ({ wireBytes = 0 }) => (bytes = wireBytes),
  });
  const settings = {
    nodeCount: mesh.daemons.length,
    customToolkitSettings: { commandLine: "test -s train.py" },
  };
  const job = await mesh.client.submit(JSON.stringify(settings), { code });
  if (job.kind === "faults") throw new Error(JSON.stringify(job.faults));
  const { attempts } = await mesh.succeeded(job.jobId);
  return { ms: (attempts[0]?.startedAtMs ?? NaN) - begunAtMs, bytes };
}

async function sendChunks(mesh: TestMesh, folder: string): Promise<number> {
  let bytes = 0;
  await mesh.client.putContent(
    () => packFolder(folder, filesOfFolder(folder).files),
    ({ sentBytes }) => (bytes = sentBytes),
  );
  return bytes;
}

/** sshd serves each connection on its standard input. With the account's own HOME, the time of its .bashrc would count for rsync. */
async function setUpSsh(folder: string): Promise<void> {
  const key = join(folder, "key");
  await sh(`mkdir -p /run/sshd && ssh-keygen -q -t ed25519 -N "" -f key`, folder);
  const settings = [
    `ProxyCommand /usr/sbin/sshd -i -f /dev/null -h ${key} -o AuthorizedKeysFile=${key}.pub -o StrictModes=no -o SetEnv=HOME=${folder}`,
    `IdentityFile ${key}`,
    "StrictHostKeyChecking no",
    "UserKnownHostsFile /dev/null",
  ];
  fs.writeFileSync(join(folder, "ssh-config"), settings.join("\n"));
}

/** The private copy needs no second connection. */
async function rsync(mesh: TestMesh, folder: string, makesCopy: boolean): Promise<number> {
  const toNode = async (_: unknown, node: number): Promise<void> => {
    const target = `${folder}.${node}`;
    await sh(`rsync -a -e "ssh -q -F ssh-config" ${folder}/ node:${target}`, mesh.dir);
    if (makesCopy) await sh(`cp -a ${target} ${target}.copy`, mesh.dir);
  };
  const begunAtMs = Date.now();
  await Promise.all(mesh.daemons.map(toNode));
  const ms = Date.now() - begunAtMs;
  await sh(`rm -rf ${folder}.*.copy`, mesh.dir);
  return ms;
}

async function sh(line: string, cwd: string): Promise<void> {
  await promisify(execFile)("sh", ["-c", line], { cwd });
}

/**
 * run-recipes.ts ACCOUNT RECIPE...: runs recipes of Batch AI as they are, with servers in the place of Azure's. The network of
 * this process must have only loopback, and find the account's hosts there. Prints an `Outcome` for each recipe, a line each.
 */
import { execFile, execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { PrivateEngine } from "../../daemon/executor/testing/engine.fixture.ts";
import { mountsBelow, unmount } from "../../daemon/volumes/mount-point.ts";
import {
  azureBlobServer,
  password,
  smbServer,
} from "../../daemon/volumes/testing/storage-servers.fixture.ts";
import { openMpiFiles } from "../hosts/open-mpi-files.ts";
import { readRecipe, recipePath, RECIPES } from "../peers/batch-ai/recipes.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";

export interface Outcome {
  readonly recipe: string;
  readonly state: string;
  readonly reason: string;
  /** The lines of data that its processes have read. */
  readonly data: readonly string[];
  /** How many processes have trained. */
  readonly trained: number;
  /** How many models are on the share. */
  readonly models: number;
}

const [account = "", ...recipes] = process.argv.slice(2);

const folder = mkdtempSync(join(tmpdir(), "gm-azure-"));
const SHARES = ["logs", "scripts", "external"] as const;
const [files, blobs] = await Promise.all([
  smbServer(join(folder, "files"), { login: account, port: 445, shares: SHARES }),
  azureBlobServer(join(folder, "blobs"), {
    account,
    container: "data",
    asAzure: process.env["SSL_CERT_FILE"] ?? "",
  }),
]);
const engine = await PrivateEngine.open();
let mesh: TestMesh | undefined;
try {
  await Promise.all([files.start(), blobs.start()]);
  await blobs.write("mnist_data/digits", "digits from blobs\n");
  writeScripts();
  await makeImages();
  mesh = await TestMesh.start({ daemons: 2, slots: 4 });
  chmodSync(mesh.dir, 0o755);
  await useCluster(mesh);
  for (const recipe of recipes) console.log(JSON.stringify(await runRecipe(mesh, recipe)));
} finally {
  for (const daemon of mesh?.daemons ?? []) await daemon.killNode();
  for (const target of mountsBelow(mesh?.dir ?? "/nowhere")) await unmount(target);
  await mesh?.stop();
  await Promise.all([files.kill(), blobs.kill(), engine.close()]);
  rmSync(folder, { recursive: true, force: true });
}

/** One image under the names of all. It has Open MPI, and stand-ins for the programs that the recipes call. */
async function makeImages(): Promise<void> {
  const archive = join(folder, "image.tar");
  const bin = join(folder, "image/usr/local/bin");
  mkdirSync(bin, { recursive: true });
  const programs = ["python", "cntk", "apt", "pip"];
  for (const name of programs) {
    copyFileSync(join(import.meta.dirname, "python"), join(bin, name));
    chmodSync(join(bin, name), 0o755);
  }
  copyFileSync(await openMpiFiles(), archive);
  const paths = programs.map((name) => `./usr/local/bin/${name}`);
  execFileSync("tar", ["-C", join(folder, "image"), "-rf", archive, ...paths]);
  await engine.makeImage("stand-in", archive);
  const names = RECIPES.map((recipe) => /"image": "(.*)"/.exec(readRecipe(recipe))?.[1] ?? "");
  for (const name of new Set(names)) await engine.nameImage("stand-in", name);
}

/** Puts what the recipes start on the shares, where they expect it. */
function writeScripts(): void {
  const write = (path: string): void => {
    const target = join(folder, "files", path);
    mkdirSync(dirname(target), { recursive: true });
    copyFileSync(join(import.meta.dirname, path.endsWith(".sh") ? "prepare.sh" : "train"), target);
  };
  write("scripts/train");
  for (const text of RECIPES.map(readRecipe)) {
    for (const [, path = ""] of text.matchAll(/MOUNT_ROOT\/(scripts\/[\w/.-]+)/g)) write(path);
    for (const [, name = ""] of text.matchAll(/INPUT_CONFIG\/([\w.]+)/g))
      write(`external/cntk_samples/${name}`);
  }
  const data = join(folder, "files/external/mnist_database");
  mkdirSync(data);
  writeFileSync(join(data, "digits"), "digits from a share\n");
}

/** Two recipes use volumes of their cluster. */
async function useCluster({ client }: TestMesh): Promise<void> {
  await client.setSecret("storage-key", password);
  const url = `https://${account}.file.core.windows.net/external`;
  const volumes = { external: { url, secret: "storage-key" } };
  const faults = await client.setPool("default", JSON.stringify({ volumes }));
  if (faults.length > 0) throw new Error(JSON.stringify(faults));
}

async function runRecipe({ client, contextDir }: TestMesh, recipe: string): Promise<Outcome> {
  const words = ["--context", contextDir, "--output", "json", "job", "submit", recipePath(recipe)];
  const environment = { AZURE_BATCHAI_STORAGE_ACCOUNT: account, AZURE_BATCHAI_STORAGE_KEY: password };
  const { stdout } = await promisify(execFile)(process.execPath, [cliProgram, ...words], {
    env: { ...process.env, ...environment },
  });
  const { jobId } = JSON.parse(stdout) as { jobId: number };
  const { state, reason } = await client.wait(jobId);
  const share = recipe.includes("BrainScript") ? "external" : "logs";
  const outputs = join(folder, "files", share, "default/default", String(jobId));
  const names = readdirSync(outputs, { recursive: true, encoding: "utf8" });
  const lines = names
    .filter((name) => /^stdout(?:-[^j].*)?\.txt$/.test(basename(name)))
    .flatMap((name) => readFileSync(join(outputs, name), "utf8").split("\n"));
  return {
    recipe,
    state,
    reason,
    data: lines.filter((line) => line.startsWith("digits")),
    trained: lines.filter((line) => line.endsWith("has trained")).length,
    models: names.filter((name) => basename(name).startsWith("model-")).length,
  };
}

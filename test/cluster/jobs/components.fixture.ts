import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { repositoryRoot } from "../../machine.ts";

/** It is ready once `gate` exists. `/ask` answers with its name and the file `question`, which it also copies. */
const SERVER = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
const { GPUMESH_COMPONENT: name, PORT } = process.env;
createServer(({ url }, response) => {
  if (url === "/exit") process.exit(0);
  if (url === "/health") return response.writeHead(existsSync(process.argv[2] ?? ".") ? 200 : 503).end();
  const answer = name + " " + readFileSync("question", "utf8");
  writeFileSync("answer." + name, answer);
  response.end(answer);
}).listen(PORT);`;

const CALL = `process.stdout.write(await (await fetch("http://" + process.argv[2])).text());`;

export const serve = (gate = ""): string => `${process.execPath} server.mjs ${gate}`;
export const call = (server: string, path: string): string =>
  `${process.execPath} call.mjs $GPUMESH_ADDRESS_${server}${path}`;

/** Each node acts as a machine of its own. The first has eight simulated GPUs, and the others are in the pool `cpus`. */
export async function startComponentsMesh(daemons: number) {
  const bin = mkdtempSync(join(tmpdir(), "gm-bin-"));
  copyFileSync(join(repositoryRoot, "daemon/setup/fake-nvidia-smi.sh"), join(bin, "nvidia-smi"));
  chmodSync(join(bin, "nvidia-smi"), 0o755);
  writeFileSync(join(bin, "uuids"), Array.from({ length: 8 }, () => `GPU-${randomUUID()}\n`).join(""));
  const mesh = await TestMesh.start({
    daemons,
    slots: 8,
    separateMachines: true,
    pool: (number) => (number === 1 ? "default" : "cpus"),
    environment: (number) => (number === 1 ? { PATH: `${bin}:${process.env["PATH"]}` } : {}),
  });
  afterAll(async () => {
    await mesh.stop();
    rmSync(bin, { recursive: true });
  });
  const project = join(mesh.dir, "project");
  mkdirSync(project);
  writeFileSync(join(project, "server.mjs"), SERVER);
  writeFileSync(join(project, "call.mjs"), CALL);

  const gpumesh = async (...words: readonly (string | number)[]): Promise<string> => {
    const argv = [cliProgram, "--context", mesh.contextDir, ...words.map(String)];
    return (await promisify(execFile)(process.execPath, argv, { cwd: project })).stdout;
  };
  /** With a copy of the project. */
  const submit = async (job: object): Promise<number> => {
    writeFileSync(join(project, "job.json"), JSON.stringify({ workdir: ".", ...job }));
    return Number(await gpumesh("job", "submit", "job.json"));
  };
  const { id: meshId } = await mesh.client.status();
  const listProcesses = (job: number): readonly number[] =>
    mesh.daemon("n1").processesWith(`GPUMESH_RUN_ID=${meshId}-${job}\0`);
  return { mesh, project, gpumesh, submit, listProcesses };
}

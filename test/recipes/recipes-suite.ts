import { execFile, execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { whyNot } from "../machine.ts";
import type { Outcome } from "./run-recipes.ts";

const LIMIT_MS = 900_000;
const program = join(import.meta.dirname, "run-recipes.ts");
/** The storage account of the recipes. Samba wants a user of the machine for it, and Debian has one of this name. */
const ACCOUNT = "backup";
const BLOB_HOST = `${ACCOUNT}.blob.core.windows.net`;

/** A network of its own, in which Azure's hosts are this machine. All processes in it end with the program. */
const ALONE = 'ip link set lo up && mount --bind "$0" /etc/hosts && exec "$@"';

const [shared, fromBlobs] = ["digits from a share", "digits from blobs"];
/** What the recipes say and leave: lines of data that their processes read, processes that train, and saved models. */
const expected: readonly Omit<Outcome, "state" | "reason">[] = [
  { recipe: "CNTK/CNTK-GPU-BrainScript-Distributed/job.json", data: [shared, shared], trained: 2, models: 2 },
  { recipe: "CNTK/CNTK-GPU-BrainScript/job.json", data: [shared], trained: 1, models: 1 },
  { recipe: "CNTK/CNTK-GPU-Python-Distributed/job.json", data: [], trained: 2, models: 2 },
  { recipe: "CNTK/CNTK-GPU-Python/job.json", data: [fromBlobs], trained: 1, models: 1 },
  { recipe: "Chainer/Chainer-GPU-Distributed/job.json", data: [], trained: 2, models: 2 },
  { recipe: "Horovod/Horovod-Infiniband-Benchmark/job.json", data: [], trained: 8, models: 0 },
  { recipe: "Horovod/Horovod-Tensorflow/job.json", data: [], trained: 2, models: 0 },
  { recipe: "Keras/Keras-GPU/job_tensorflow.json", data: [], trained: 1, models: 0 },
  { recipe: "PyTorch/PyTorch-GPU-Distributed-Gloo/job.json", data: [], trained: 2, models: 0 },
  {
    recipe: "TensorFlow/TensorFlow-GPU-Distributed/job.json",
    data: [fromBlobs, fromBlobs],
    trained: 2,
    models: 2,
  },
  { recipe: "TensorFlow/TensorFlow-GPU/job.json", data: [], trained: 1, models: 0 },
];

/** Tests the recipes whose names match. */
export function testRecipes(wanted: RegExp): void {
  const chosen = expected.filter(({ recipe }) => wanted.test(recipe));
  it(`${chosen.length} recipes of Batch AI run as they are`, { timeout: LIMIT_MS }, async (context) => {
    const missing = whyNot("storage servers") ?? whyNot("shared data");
    if (missing !== undefined) context.skip(missing);
    const folder = mkdtempSync(join(tmpdir(), "gm-azure-"));
    try {
      const outcomes = await runAlone(
        folder,
        chosen.map(({ recipe }) => recipe),
      );
      expect(outcomes).toEqual(chosen.map((each) => ({ ...each, state: "succeeded", reason: "" })));
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
}

async function runAlone(folder: string, recipes: readonly string[]): Promise<readonly Outcome[]> {
  const [hosts, certificate] = [join(folder, "hosts"), join(folder, "certificate.pem")];
  writeFileSync(hosts, `127.0.0.1 localhost ${ACCOUNT}.file.core.windows.net ${BLOB_HOST}\n`);
  const names = ["-subj", "/CN=azure", "-addext", `subjectAltName=DNS:${BLOB_HOST}`];
  const files = ["-keyout", certificate, "-out", certificate];
  execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", ...names, ...files], {
    stdio: "ignore",
  });
  const apart = ["--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];
  const command = [process.execPath, program, ACCOUNT, ...recipes];
  const { stdout } = await promisify(execFile)("unshare", [...apart, "sh", "-c", ALONE, hosts, ...command], {
    env: { ...process.env, SSL_CERT_FILE: certificate, NODE_EXTRA_CA_CERTS: certificate },
    timeout: LIMIT_MS,
  });
  return stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Outcome);
}

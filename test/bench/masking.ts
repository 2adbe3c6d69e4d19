import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { cliProgram } from "../../package/programs.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const RATIO_MIN = 0.8;
const SECRETS = 5;
const ROUNDS = 5;
/** Lines of a training, of which each thousandth has a secret. */
const PRINT_LOG = `awk 'BEGIN { for (n = 0; ; n++) print "step", n, "loss", rand(), "lr", rand(), "tokens/s", n * 7, n % 1000 ? "" : ENVIRON["KEY0"] }'`;

/** Compares `job logs` of a colleague, who gets the log masked, with that of the job's own user. `--mb` is the log's size. */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { mb: { type: "string", default: "200" } } });
  const bytes = Number(values.mb) * 1e6;
  await using undo = new AsyncDisposableStack();
  const mesh = await TestMesh.start({ daemons: 1 });
  undo.defer(() => mesh.stop());
  const colleague = join(mesh.dir, "rita");
  const { token } = await mesh.client.setPerson("rita", { role: "reader", login: true });
  await runCli(colleague, ["login", token]);
  const secrets = Array.from({ length: SECRETS }, (_, nth) => [`KEY${nth}`, randomBytes(20).toString("hex")]);
  const command = `${PRINT_LOG} | head -c ${bytes}`;
  const job = await mesh.submit({ gpus: 0, secrets: Object.fromEntries(secrets), command });
  await mesh.succeeded(job);

  const readLog = async (context: string): Promise<number> => {
    const begunMs = performance.now();
    const printed = await runCli(context, ["job", "logs", String(job)]);
    if (printed < bytes) throw new Error(`job logs printed ${printed} of ${bytes} bytes`);
    return bytes / 1e3 / (performance.now() - begunMs);
  };
  const result = { ownMBps: 0, maskedMBps: 0 };
  for (let round = 0; round < ROUNDS; round++) {
    result.ownMBps = Math.max(result.ownMBps, await readLog(mesh.contextDir));
    result.maskedMBps = Math.max(result.maskedMBps, await readLog(colleague));
  }
  const ratio = result.maskedMBps / result.ownMBps;
  return {
    table: `own user ${result.ownMBps.toFixed(0)} MB/s, colleague ${result.maskedMBps.toFixed(0)} MB/s, ratio ${ratio.toFixed(2)}`,
    result: { ...result, ratio },
    failed: ratio < RATIO_MIN,
  };
}

/** Returns how many bytes it has printed. */
async function runCli(context: string, words: readonly string[]): Promise<number> {
  const env = { ...process.env, GPUMESH_CONTEXT: context, GPUMESH_AGENT: "off" };
  const cli = spawn(process.execPath, [cliProgram, ...words], { env, stdio: ["ignore", "pipe", "inherit"] });
  let bytes = 0;
  cli.stdout.on("data", (data: Buffer) => (bytes += data.length));
  const [code] = (await once(cli, "close")) as [number | null];
  if (code !== 0) throw new Error(`gpumesh ${words[0]} ended with ${code}`);
  return bytes;
}

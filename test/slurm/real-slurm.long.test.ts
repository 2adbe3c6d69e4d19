// Needs: root, network namespaces, mpi, slurm
import { afterAll, beforeAll, expect, it } from "vitest";
import { startRealSlurm } from "./real-slurm.ts";
import { runScript, type Cluster } from "./run-script.ts";
import { recordingPath, SCRIPTS } from "./scripts.ts";

let slurm: Cluster & AsyncDisposable;

beforeAll(async () => {
  slurm = await startRealSlurm();
});
afterAll(() => slurm?.[Symbol.asyncDispose]());

it.each(SCRIPTS)("%s.sbatch gives its recording on Debian's Slurm", async (name) => {
  const { transcript, messages } = await runScript(slurm, name);
  await expect(transcript, messages).toMatchFileSnapshot(recordingPath(name));
});

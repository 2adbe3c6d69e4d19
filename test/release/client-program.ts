import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type * as Client from "../../cli/client/client.ts";
import { HANG_MS } from "../../runtime/testing/hang.ts";

class LostLog extends Error {}

/**
 * A user's program with the arguments CLIENT CONTEXT JOB FINISH. It uses the client at the path CLIENT to follow the
 * job JOB and its log. Meanwhile it submits one job after the other until the file FINISH exists. It prints its results
 * as JSON, and exits with 1 if a call fails or an answer is wrong.
 */
const [client = "", context = "", followed = "", finish = ""] = process.argv.slice(2);

const { connectMesh } = (await import(client)) as typeof Client;
const mesh = await connectMesh({ context, retryForMs: HANG_MS });
const followedLog = textOf(Number(followed), true);
const states: string[] = [];
const followedJob = (async () => {
  for await (const job of mesh.watch(Number(followed))) states.push(job.state);
})();

let submitted = 0;
while (!existsSync(finish)) {
  submitted += 1;
  const word = `word-${submitted}`;
  const job = await mesh.wait(await submit(word));
  if (job.state !== "succeeded") throw new Error(`job ${job.id} ${job.state}: ${job.reason}`);
  const log = await readEndedLog(job.id);
  if (log !== `${word}\n`) throw new Error(`job ${job.id} printed ${JSON.stringify(log)}, not ${word}`);
}
await followedJob;
console.log(JSON.stringify({ submitted, states, log: await followedLog }));
mesh.close();

async function submit(word: string): Promise<number> {
  const job = { name: word, slotsPerNode: 1, customToolkitSettings: { commandLine: `echo ${word}` } };
  const result = await mesh.submit(JSON.stringify(job));
  if (result.kind === "faults") throw new Error(JSON.stringify(result.faults));
  return result.jobId;
}

/** A log is out of reach while its node restarts, unless another node has its copy already. */
async function readEndedLog(id: number): Promise<string> {
  for (const untilMs = Date.now() + HANG_MS; ; await sleep(200))
    try {
      return await textOf(id, false);
    } catch (error) {
      if (!(error instanceof LostLog) || Date.now() > untilMs) throw error;
    }
}

async function textOf(id: number, follow: boolean): Promise<string> {
  let text = "";
  for await (const piece of mesh.logs(id, { follow, stream: "stdout" })) {
    if (piece.kind === "lost") throw new LostLog(`the log of job ${id} is lost: ${piece.reason}`);
    text += Buffer.from(piece.data).toString();
  }
  return text;
}

import { expect, vi } from "vitest";
import type { Job, Mesh } from "../../cli/client/client.ts";

/**
 * Stores one item of each kind that a mesh of any release keeps in its state. Returns the function that reads them all.
 *
 * @param user a client of the mesh's release
 */
export async function storeRecords(user: Mesh): Promise<(reader: Mesh) => Promise<object>> {
  await user.setQuota({ workspace: "vision", pool: "default", gpus: 4, jobs: 50 });
  await user.setSecret("TOKEN", "not-shown");
  const poolFile = "setupTask: {commandLine: 'true'}\nhealthChecks: [{name: disk, commandLine: 'true'}]";
  expect(await user.setPool("default", poolFile)).toEqual([]);
  const ended = [
    { name: "good", environmentVariables: [{ name: "WORD", value: "kept" }], ...command("echo $WORD") },
    { name: "bad", ...command("echo broken >&2; exit 3") },
    { name: "secret", secrets: [{ name: "TOKEN" }], ...command('test -n "$TOKEN"') },
    { name: "array", array: "0-3%2", ...command("echo $GPUMESH_ARRAY_INDEX") },
  ];
  for (const job of ended) await user.wait(await submit(user, job));
  const sweep = {
    name: "sweep",
    parameters: { LR: { values: [0.1, 0.01] } },
    job: { slotsPerNode: 1, ...command("echo $PARAM_LR") },
  };
  const created = await user.createSweep(JSON.stringify(sweep));
  if (created.kind === "faults") throw new Error(JSON.stringify(created.faults));
  await vi.waitUntil(async () => (await user.sweep(created.jobId)).trialsByState["succeeded"] === 2);
  const cancelled = await submit(user, { name: "cancelled", ...command("sleep 600") });
  await untilState(user, cancelled, "running");
  await user.cancel(cancelled);
  await user.wait(cancelled);

  return async (reader) => {
    const jobs = (await listEnded(reader)).filter(({ id }) => id <= cancelled);
    const single = jobs.filter(({ array }) => array === null);
    return {
      jobs: jobs.map((job) => ({ ...job, reason: "" })),
      logs: await Promise.all(single.map(({ id }) => readLog(reader, id))),
      sweep: await reader.sweep(created.jobId),
      // The client of 0.1.0 adds a key such as `_gpus` for each optional field.
      quotas: (await reader.quotas()).map((quota) =>
        Object.fromEntries(Object.entries(quota).filter(([key]) => !key.startsWith("_"))),
      ),
      secrets: await reader.secrets(),
      pools: (await reader.pools()).map((pool) => ({ ...pool, ready: 0 })),
    };
  };
}

/** Submits a job with one slot on each of its nodes. Throws if it has a fault. */
export async function submit(user: Mesh, job: object): Promise<number> {
  const result = await user.submit(JSON.stringify({ slotsPerNode: 1, ...job }));
  if (result.kind === "faults") throw new Error(JSON.stringify(result.faults));
  return result.jobId;
}

export async function untilState(user: Mesh, id: number, state: string): Promise<void> {
  for await (const job of user.watch(id)) if (job.state === state) return;
  throw new Error(`job ${id} ended without having been ${state}`);
}

export function command(commandLine: string): {
  readonly customToolkitSettings: { readonly commandLine: string };
} {
  return { customToolkitSettings: { commandLine } };
}

async function listEnded(reader: Mesh): Promise<readonly Job[]> {
  const ended = { states: ["succeeded", "failed", "cancelled"] };
  const { jobs } = await reader.jobs(ended);
  const array = jobs.find(({ name }) => name === "array");
  return [...jobs, ...(await reader.jobs({ ...ended, array: array?.id ?? 0 })).jobs];
}

async function readLog(reader: Mesh, id: number): Promise<string> {
  let text = "";
  for (const stream of ["stdout", "stderr"] as const)
    for await (const piece of reader.logs(id, { stream }))
      text += piece.kind === "lost" ? piece.reason : Buffer.from(piece.data).toString();
  return text;
}

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestMesh } from "../../cluster/test-mesh.ts";
import { measure } from "../raft.ts";
import { startEtcd } from "../raft/etcd-group.ts";
import { startTied } from "../raft/tied-process.ts";
import { RawLog } from "../raw-log.ts";
import { startGpumesh } from "./gpumesh.ts";
import { startSlurm } from "./slurm.ts";
import { afterCrash, atRest, onFreeNodes, onFullNodes, typed, type Figures } from "./trials.ts";

/** The part of `bench -- peers` that runs in its network namespace. The arguments are the file for the events and the number of rounds. */
const [rawFile = "", rounds = ""] = process.argv.slice(2);
const inFlight = 64;
const loadMs = 2_000;
const listedJobs = 10_000;
const waitingJob = JSON.stringify({ slotsPerNode: 1, customToolkitSettings: { commandLine: "true" } });

const raw = new RawLog(rawFile);
const keep = (system: string, figures: Figures): void => {
  for (const [figure, value] of Object.entries(figures)) raw.add("stop", { system, figure, value });
};
const folder = mkdtempSync(join(tmpdir(), "gpumesh-peers-"));
const started: { stop(): Promise<void> }[] = [];
const own = <Thing extends { stop(): Promise<void> }>(thing: Thing): Thing => (started.push(thing), thing);
try {
  const gpumesh = own(await startGpumesh(join(folder, "archive")));
  const both = [gpumesh, own(await startSlurm(join(folder, "slurm")))];
  await Promise.all(both.map(async (system) => keep(system.name, await atRest(system))));
  for (let round = 0; round < Number(rounds); round++) {
    for (const trial of [onFreeNodes, onFullNodes])
      for (const system of round % 2 === 0 ? both : both.toReversed()) keep(system.name, await trial(system));
    keep("node", { "submit, processor ms": (await typed(gpumesh, "node -e 0", 5)).processorMs });
  }
  for (const system of both) keep(system.name, await afterCrash(system));

  const etcd = own(
    await startEtcd(["127.0.9.1", "127.0.9.2", "127.0.9.3"], { folder: join(folder, "etcd") }),
  );
  const load = [process.execPath, join(import.meta.dirname, "../raft/load.ts")];
  const client = own(startTied(load, { logFile: join(folder, "client.log"), ipc: true }));
  const figure = `durable writes a second, ${inFlight} in flight`;
  await submitsPerSecond(gpumesh.mesh);
  for (let round = 0; round < Number(rounds); round++) {
    const { report } = await measure(client, etcd, { inFlight, measureMs: loadMs });
    keep("etcd", { [figure]: (report.commands * 1e9) / (report.stopNs - report.startNs) });
    keep("gpumesh", { [figure]: await submitsPerSecond(gpumesh.mesh) });
  }

  while ((await gpumesh.unfinished()) < listedJobs) await submitsPerSecond(gpumesh.mesh);
  for (let round = 0; round < Number(rounds); round++)
    for (const [system, line] of Object.entries({ gpumesh: gpumesh.list, node: "node -e 0" }))
      keep(system, { "list of 10,000 jobs, processor ms": (await typed(gpumesh, line, 3)).processorMs });
} finally {
  raw.close();
  await Promise.all(started.map((thing) => thing.stop()));
  rmSync(folder, { recursive: true });
}

async function submitsPerSecond(mesh: TestMesh): Promise<number> {
  const client = await mesh.clientOf(await mesh.leader());
  const begun = performance.now();
  let jobs = 0;
  const submitter = async (): Promise<void> => {
    for (; performance.now() - begun < loadMs; jobs++) await client.submit(waitingJob);
  };
  await Promise.all(Array.from({ length: inFlight }, submitter));
  client.close();
  return (jobs * 1_000) / (performance.now() - begun);
}

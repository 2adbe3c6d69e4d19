import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestMesh } from "../../harness/test-mesh.ts";
import { whyNot } from "../../machine.ts";
import { measure } from "../raft.ts";
import { startEtcd } from "../raft/etcd-group.ts";
import { startTied } from "../raft/tied-process.ts";
import { RawLog } from "../raw-log.ts";
import { commandLoops } from "./command-loops.ts";
import type { Contender } from "./contender.ts";
import { startGpumesh } from "./gpumesh.ts";
import { hasNomad, startNomad } from "./nomad.ts";
import { startSlurm } from "./slurm.ts";
import { afterCrash, atRest, onFreeNodes, onFullNodes, typed, type Metrics } from "./trials.ts";

/** The part of `bench -- peers` that runs in its network namespace. The arguments are the file for the events, the number of rounds, and `all`, `jobs` or `commands`. */
const [rawFile = "", rounds = "", scope = ""] = process.argv.slice(2);
const IN_FLIGHT = 64;
const LOAD_MS = 2_000;
const LISTED_JOBS = 10_000;
const waitingJob = JSON.stringify({ slotsPerNode: 1, customToolkitSettings: { commandLine: "true" } });

const raw = new RawLog(rawFile);
const keep = (system: string, metrics: Metrics): void => {
  for (const [metric, value] of Object.entries(metrics)) raw.add("stop", { system, metric, value });
};
const folder = mkdtempSync(join(tmpdir(), "gpumesh-peers-"));
const started: { stop(): Promise<void> }[] = [];
const own = <Thing extends { stop(): Promise<void> }>(thing: Thing): Thing => (started.push(thing), thing);
try {
  const gpumesh = own(await startGpumesh(join(folder, "archive")));
  const systems = [
    gpumesh,
    ...(whyNot("slurm") === undefined ? [own(await startSlurm(join(folder, "slurm")))] : []),
  ];
  if (scope === "jobs")
    for (let round = 0; round < Number(rounds); round++)
      for (const system of systems) keep(system.name, await onFreeNodes(system));
  else {
    const nomad = hasNomad() ? own(await startNomad(join(folder, "nomad"))) : null;
    for await (const [system, metrics] of commandLoops(systems, nomad, Number(rounds))) keep(system, metrics);
    await nomad?.stop();
  }
  if (scope === "all") await compareSystems(gpumesh, systems);
} finally {
  raw.close();
  await Promise.all(started.map((thing) => thing.stop()));
  rmSync(folder, { recursive: true });
}

async function compareSystems(
  gpumesh: Contender & { readonly mesh: TestMesh },
  systems: readonly Contender[],
): Promise<void> {
  await Promise.all(systems.map(async (system) => keep(system.name, await atRest(system))));
  for (let round = 0; round < Number(rounds); round++) {
    for (const trial of [onFreeNodes, onFullNodes])
      for (const system of round % 2 === 0 ? systems : systems.toReversed())
        keep(system.name, await trial(system));
    keep("node", { "submit, processor ms": (await typed(gpumesh, "node -e 0", 5)).processorMs });
  }
  for (const system of systems) keep(system.name, await afterCrash(system));

  const etcd = own(
    await startEtcd(["127.0.9.1", "127.0.9.2", "127.0.9.3"], { folder: join(folder, "etcd") }),
  );
  const load = [process.execPath, join(import.meta.dirname, "../raft/load.ts")];
  const client = own(startTied(load, { logFile: join(folder, "client.log"), ipc: true }));
  const metric = `durable writes a second, ${IN_FLIGHT} in flight`;
  await submitsPerSecond(gpumesh.mesh);
  for (let round = 0; round < Number(rounds); round++) {
    const { report } = await measure(client, etcd, { inFlight: IN_FLIGHT, measureMs: LOAD_MS });
    keep("etcd", { [metric]: (report.commands * 1e9) / (report.stopNs - report.startNs) });
    keep("gpumesh", { [metric]: await submitsPerSecond(gpumesh.mesh) });
  }

  while ((await gpumesh.unfinished()) < LISTED_JOBS) await submitsPerSecond(gpumesh.mesh);
  for (let round = 0; round < Number(rounds); round++)
    for (const [system, line] of Object.entries({ gpumesh: gpumesh.list, node: "node -e 0" }))
      keep(system, { "list of 10,000 jobs, processor ms": (await typed(gpumesh, line, 3)).processorMs });
}

async function submitsPerSecond(mesh: TestMesh): Promise<number> {
  const client = await mesh.clientOf(await mesh.leader());
  const begun = performance.now();
  let jobs = 0;
  const submitter = async (): Promise<void> => {
    for (; performance.now() - begun < LOAD_MS; jobs++) await client.submit(waitingJob);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, submitter));
  client.close();
  return (jobs * 1_000) / (performance.now() - begun);
}

import { setTimeout } from "node:timers/promises";
import type { Command } from "commander";
import type { OpenExport__Output } from "../../../proto/gen/gpumesh/v1/OpenExport.ts";
import type { Pool__Output } from "../../../proto/gen/gpumesh/v1/Pool.ts";
import { count } from "../../../scheduler/explain/demand.ts";
import { note, present, requireOwnProcess, withMesh, type Bind, type Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";
import { confirm } from "../confirm.ts";

const POLL_MS = 1_000;

interface DeleteFlags {
  readonly now?: true;
  readonly wait?: true;
  readonly all?: true;
  readonly yes?: true;
}

/** `gpumesh pool delete` */
export function addDeleteCommand(group: Command, bind: Bind): void {
  const command = group
    .command("delete")
    .description("delete a pool and the machines that the mesh has made for it")
    .argument("[pool]", "the pool's name")
    .option("--now", "queue its jobs again, and lose the files that no other node has")
    .option("--wait", "return only when the provider no longer lists its machines")
    .option("--all", "end all renting: delete every autoscaled pool, and wait for machines and exports")
    .option("--yes", "with --all: do not ask");
  bind<DeleteFlags>(command, async (cli, options, [pool = ""]) => {
    const { all = false, wait = false, now = false } = options;
    if (all === (pool !== "")) throw new CliError("give either a pool's name or --all", EXIT.usage);
    if (all || wait) requireOwnProcess(cli);
    return withMesh(cli, options, async (mesh) => {
      if (all) {
        const ended = await endRenting(cli, mesh, options);
        await present(cli, options, ended, () => "");
        return ended.unexportedJobIds.length === 0 ? EXIT.ok : EXIT.failed;
      }
      if (wait) await deleteAndWait(cli, mesh, [pool], now);
      else await beginDeletion(cli, mesh, pool, { now });
      await present(cli, options, { name: pool }, () => "");
      const when = now ? "now" : "as soon as their jobs have ended";
      if (!wait) note(cli, `Its machines will be deleted ${when}. To check: gpumesh pool show ${pool}`);
      return EXIT.ok;
    });
  });
}

async function endRenting(cli: Cli, mesh: Mesh, { now, yes }: DeleteFlags) {
  const pools = await listAutoscaled(mesh);
  const names = pools.map(({ name }) => name);
  if (pools.length === 0) note(cli, "The mesh has no autoscaled pool.");
  else {
    for (const { name, machines } of pools)
      note(cli, `This deletes pool ${name}, with ${count(machines.length, "machine")}.`);
    const { lastCopies, exports, runningJobs, queuedJobs } = await mesh.planPoolDeletion(names);
    if (runningJobs)
      note(cli, `${count(runningJobs, "running job")} will ${now ? "be queued again" : "finish first"}.`);
    if (queuedJobs)
      note(
        cli,
        `${count(queuedJobs, "queued job")} will not start on these machines. To see which: gpumesh job list`,
      );
    const fate = now ? "would be lost" : "moves to another node first";
    for (const title of lastCopies) note(cli, `The last copy of ${visible(title)} ${fate}.`);
    if (exports.length > 0) note(cli, `Not exported yet: ${count(exports.length, "job")}.`);
    if (!yes) await confirm(cli, "Delete?", "nothing was deleted");
    await deleteAndWait(cli, mesh, names, now === true);
  }
  if (!now) await awaitExports(cli, mesh);
  const { exports: left } = await mesh.planPoolDeletion([]);
  for (const one of left) {
    const next = one.stopped
      ? `To repair it: gpumesh job export ${one.jobId} [URL]`
      : `To check: gpumesh job show ${one.jobId}`;
    note(cli, `Not complete: ${describeExport(one)}. ${next}`);
  }
  return { names, unexportedJobIds: left.map(({ jobId }) => jobId) };
}

/** A deleted pool stays until its provider's list has none of its machines: see `straySteps`. */
async function deleteAndWait(cli: Cli, mesh: Mesh, names: readonly string[], now: boolean): Promise<void> {
  // One refusal must not keep the other pools' machines.
  const outcomes = await Promise.allSettled(
    names.map((name) => beginDeletion(cli, mesh, name, { now, awaitsList: true })),
  );
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  await awaitNone(cli, async () => {
    const pools = await listAutoscaled(mesh);
    return pools.filter(({ name, leaving }) => leaving && names.includes(name)).map(describeRest);
  });
  for (const name of names)
    note(cli, `Pool ${name} is deleted, and its provider no longer lists its machines.`);
}

function beginDeletion(
  cli: Cli,
  mesh: Mesh,
  pool: string,
  how: { readonly now: boolean; readonly awaitsList?: true },
): Promise<void> {
  return mesh.deletePool(pool, {
    ...how,
    onLost: (title) => note(cli, `Lost with its machines: ${visible(title)}.`),
  });
}

/** Returns when all exports are complete, or need a repair. */
function awaitExports(cli: Cli, mesh: Mesh): Promise<void> {
  return awaitNone(cli, async () => {
    const { exports } = await mesh.planPoolDeletion([]);
    return exports.filter(({ stopped }) => !stopped).map(describeExport);
  });
}

/** Polls until the list is empty, and prints each new entry. */
async function awaitNone(cli: Cli, list: () => Promise<readonly string[]>): Promise<void> {
  let told: readonly string[] = [];
  for (let open = await list(); open.length > 0; open = await list()) {
    for (const what of open) if (!told.includes(what)) note(cli, `Waiting for ${what}`);
    told = open;
    await setTimeout(POLL_MS);
  }
}

async function listAutoscaled(mesh: Mesh): Promise<readonly Pool__Output[]> {
  const pools = await mesh.pools();
  return pools.filter(({ plan }) => plan !== null);
}

function describeRest({ name, machines, trouble }: Pool__Output): string {
  const rest = machines.length === 0 ? "the provider's list" : count(machines.length, "machine");
  return `${rest} of pool ${name}${trouble && ` (${trouble})`}; to see why: gpumesh pool show ${name}`;
}

function describeExport({ jobId, problem }: OpenExport__Output): string {
  return `the export of job ${jobId}${problem && ` (${problem})`}`;
}

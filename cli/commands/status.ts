import type { Command } from "commander";
import { describeNodeCounts } from "../../model/text/node-counts.ts";
import type { MeshStatus, Node } from "../client/client.ts";
import { present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { facts } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { visible } from "../output/visible.ts";
import { keepAddresses } from "./node/keep-addresses.ts";

/** `status` says soon that the mesh is down, but waits for a change of leader to finish. */
export const TIMEOUTS = { answered: 10, unanswered: 1 };
const IDLE_JOBS_SHOWN = 5;

/** `gpumesh status` */
export function addStatusCommand(program: Command, bind: Bind): void {
  const command = program.command("status").description("the mesh at a glance");
  bind(command, (cli, options) =>
    withMesh(
      cli,
      options,
      async (mesh, folder) => {
        const [status, nodes] = await Promise.all([mesh.status(), mesh.nodes()]);
        await present(cli, options, status, () => describeMesh(status, nodes));
        await keepAddresses(cli, mesh, folder, nodes);
        return EXIT.ok;
      },
      TIMEOUTS,
    ),
  );
}

function describeMesh(mesh: MeshStatus, nodes: readonly Node[]): string {
  const lost = nodes.filter(({ state }) => state === "lost");
  const gone = new Set(lost.map(({ name }) => name));
  const summary = facts([
    ["mesh", mesh.id],
    ["leader", `${mesh.leader} (term ${mesh.term})`],
    ["voters", mesh.voters.map((name) => (gone.has(name) ? `${name} (lost)` : name)).join(", ")],
    ["witnesses", mesh.witnesses.length === 0 ? "none yet" : mesh.witnesses.join(", ")],
    ["nodes", describeNodeCounts(mesh)],
    ["jobs", counts(mesh.jobsByState)],
    ["GPUs", `${mesh.gpusUsed} of ${mesh.gpus} used`],
    ...describeActivity(mesh),
    ...mesh.idleJobs.slice(0, IDLE_JOBS_SHOWN).map(describeIdle),
    ["slots", `${mesh.exactSlotsUsed ?? mesh.slotsUsed} of ${mesh.slots} used`],
    ["version", mesh.version],
  ]);
  const [worst] = [...lost, ...nodes.filter(({ state }) => state === "unhealthy")];
  if (worst === undefined) return summary;
  return `${summary}\n${visible(`To see why ${worst.name} is ${worst.state}: gpumesh node show ${worst.name}`)}\n`;
}

function describeActivity({ gpuActivity }: MeshStatus): readonly [string, string][] {
  const { computing = 0, idle = 0 } = gpuActivity ?? {};
  return computing + idle === 0 ? [] : [["activity", `${computing} computing, ${idle} idle`]];
}

function describeIdle({
  jobId,
  name,
  user,
  gpus,
  sinceMs,
}: MeshStatus["idleJobs"][number]): [string, string] {
  return ["idle GPUs", `${gpus} held by job ${jobId} (${name}) of ${user}, idle since ${instant(sinceMs)}`];
}

function counts(byState: Readonly<Record<string, number>>): string {
  const words = Object.entries(byState).map(([state, count]) => `${count} ${state}`);
  return words.length === 0 ? "none" : words.join(", ");
}

import type { Command } from "commander";
import type { Mesh } from "../../client/client.ts";
import { note, present, withMesh, type Bind, type Cli } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { addPoolHistoryCommand } from "./history.ts";
import { addMachineCommands } from "./machines.ts";
import { addPlanCommands } from "./plan.ts";
import { addTestCommand } from "./pool-test/command.ts";
import { noteOddLetter, readJobFile } from "../submit/read-job-file.ts";
import { printFaults } from "../submit/print-faults.ts";

/** `gpumesh pool set|list|test`, and the commands about machines that the mesh makes */
export function addPoolCommands(program: Command, bind: Bind): void {
  const group = program.command("pool").description("create and set up pools of nodes");
  const set = group
    .command("set")
    .description("replace the pool's set-up task, health checks and volumes by those of a file")
    .argument("<pool>", "the pool's name")
    .requiredOption("-f, --file <file>", "the pool file: YAML or JSON; - for stdin");
  bind<{ readonly file: string }>(set, async (cli, options, [pool = ""]) => {
    const poolFile = await readJobFile(cli, options.file);
    return withMesh(cli, options, async (mesh) => {
      const faults = await mesh.setPool(pool, poolFile, {
        onWarning: (warning) => note(cli, `warning: ${warning}`),
      });
      if (faults.length > 0) return printFaults(cli, options, { faults });
      noteOddLetter(cli, options.file, poolFile);
      const pools = await mesh.pools();
      await present(cli, options, pools.find(({ name }) => name === pool) ?? { name: pool }, () => "");
      if (hasNodes(cli, pool, pools))
        note(cli, `Pool ${pool} has the new file. To see whether its nodes become ready: gpumesh node list`);
      return EXIT.ok;
    });
  });

  addMachineCommands(group, bind);
  addPlanCommands(group, bind);
  addPoolHistoryCommand(group, bind);
  addTestCommand(group, bind);

  bind(
    group.command("list").description("all pools, with their set-up tasks, health checks and volumes"),
    async (cli, options) =>
      withMesh(cli, options, async (mesh) => {
        const pools = await mesh.pools();
        await present(cli, options, { pools }, () =>
          table(
            ["POOL", "NODES", "READY", "GPUS", "ORDER", "HEALTH CHECKS", "VOLUMES", "SET-UP TASK"],
            pools.map(({ name, nodes, ready, gpus, order, healthChecks, volumes, setupTask }) => [
              name,
              `${nodes}`,
              `${ready}`,
              `${gpus}`,
              order || "arrival",
              healthChecks.join(" ") || "-",
              volumes.join(" ") || "-",
              setupTask.split("\n", 1)[0] ?? "",
            ]),
          ),
        );
        return EXIT.ok;
      }),
  );
}

/** Whether the pool has a node. If not, prints a note, because the name may be wrong. */
export function hasNodes(cli: Cli, pool: string, pools: Awaited<ReturnType<Mesh["pools"]>>): boolean {
  if (pools.some(({ name, plan }) => name === pool && plan !== null)) return true;
  const known = pools.filter(({ nodes }) => nodes > 0).map(({ name }) => name);
  if (known.includes(pool)) return true;
  note(cli, `Note: pool ${pool} has no node yet; pools with nodes: ${known.join(", ")}`);
  return false;
}

import type { Command } from "commander";
import { present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { addPoolHistoryCommand } from "./history.ts";
import { addMachineCommands } from "./machines.ts";
import { addPlanCommands } from "./plan.ts";
import { addTestCommand } from "./pool-test/command.ts";
import { addSetCommand } from "./set.ts";

/** `gpumesh pool set|list|test`, and the commands about machines that the mesh makes */
export function addPoolCommands(program: Command, bind: Bind): void {
  const group = program.command("pool").description("create and set up pools of nodes");
  addSetCommand(group, bind);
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

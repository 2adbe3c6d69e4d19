import type { Command } from "commander";
import { present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { span } from "../output/times.ts";

/** `gpumesh shares` */
export function addSharesCommand(program: Command, bind: Bind): void {
  const command = program
    .command("shares")
    .description("show the recent usage and fair-share penalty of users and workspaces");
  bind(command, (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const shares = await mesh.shares();
      await present(cli, options, { shares }, () =>
        table(
          ["POOL", "WHO", "GPUS", "SLOTS", "GPU-HOURS", "SLOT-HOURS", "PENALTY"],
          shares.map(
            ({ pool, holder, workspace, user, gpus, slots, exactSlots, gpuHours, slotHours, lagSeconds }) => [
              pool,
              (holder === "workspace" ? `workspace ${workspace}` : user) ?? "",
              String(gpus),
              String(exactSlots ?? slots),
              gpuHours.toFixed(1),
              slotHours.toFixed(1),
              span(lagSeconds * 1_000),
            ],
          ),
        ),
      );
      return EXIT.ok;
    }),
  );
}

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
          ["POOL", "WHO", "GPUS", "SLOTS", "GPU-HOURS", "SLOT-HOURS", "FOR-HOLDING", "FOR-USAGE", "PENALTY"],
          shares.map((share) => [
            share.pool,
            (share.holder === "workspace" ? `workspace ${share.workspace}` : share.user) ?? "",
            String(share.gpus),
            String(share.exactSlots ?? share.slots),
            share.gpuHours.toFixed(1),
            share.slotHours.toFixed(1),
            share.holder === "workspace" ? "-" : span(share.heldLagSeconds * 1_000),
            span((share.lagSeconds - share.heldLagSeconds) * 1_000),
            span(share.lagSeconds * 1_000),
          ]),
        ),
      );
      return EXIT.ok;
    }),
  );
}

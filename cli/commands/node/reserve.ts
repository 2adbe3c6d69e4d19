import type { Command } from "commander";
import type { ReserveOptions } from "../../client/client.ts";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";
import { reservationOf } from "./describe-node.ts";
import { endOf, instantOf } from "../time-flags.ts";

interface ReserveFlags {
  readonly for: string;
  readonly from?: string;
  readonly until: string;
  readonly reason?: string;
}

/** `gpumesh node reserve|release` */
export function addReserveCommands(group: Command, bind: Bind): void {
  const reserve = group
    .command("reserve")
    .description("reserve nodes for some users for a time; other jobs that run there then start elsewhere")
    .argument("<names...>", "the nodes")
    .requiredOption("--for <names>", "users and workspaces, e.g. alice,bob,workspace:vision")
    .option("--from <time>", "when it begins, e.g. 2026-12-19T09:00Z (default: now)")
    .requiredOption("--until <time>", "when it ends, e.g. 2026-12-19T18:00Z, or how long it lasts, e.g. 8h")
    .option("--reason <text>", "the reason, shown to everybody");
  bind<ReserveFlags>(reserve, async (cli, options, names) => {
    const asked = reserveOptions(options, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const remarks: string[] = [];
      const onRemark = (remark: string): void => void remarks.push(remark);
      const nodes = await mesh.reserve(names, { ...asked, onRemark });
      await present(cli, options, { nodes }, () =>
        nodes.map((node) => visible(`${node.name} is reserved ${reservationOf(node)}`) + "\n").join(""),
      );
      for (const remark of remarks) note(cli, `Note: ${remark}`);
      if (remarks.length > 0) note(cli, `To undo it: gpumesh node release ${names.join(" ")}`);
      return EXIT.ok;
    });
  });
  const release = group
    .command("release")
    .description("let reserved nodes take everybody's jobs again")
    .argument("<names...>", "the nodes");
  bind(release, (cli, options, names) =>
    withMesh(cli, options, async (mesh) => {
      const nodes = await mesh.release(names);
      await present(cli, options, { nodes }, () =>
        nodes.map(({ name }) => visible(`${name} is no longer reserved`) + "\n").join(""),
      );
      return EXIT.ok;
    }),
  );
}

function reserveOptions({ for: names, from, until, reason = "" }: ReserveFlags, now: number): ReserveOptions {
  const fromMs = from === undefined ? undefined : instantOf("--from", from);
  const untilMs = endOf("--until", until, fromMs ?? now);
  return { forWhom: names.split(","), ...(fromMs === undefined ? {} : { fromMs }), untilMs, reason };
}

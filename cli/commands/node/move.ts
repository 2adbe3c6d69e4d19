import type { Command } from "commander";
import type { Node } from "../../client/client.ts";
import { note, present, withMesh, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";
import { reservationOf } from "./describe-node.ts";

/** `gpumesh node move` */
export function addMoveCommand(group: Command, bind: Bind): void {
  const command = group
    .command("move")
    .description("move a node to another pool; it must have no jobs, and not be rented by its pool")
    .argument("<name>", "the node's name")
    .argument("<pool>", "the pool, which need not exist yet");
  bind(command, (cli, options, [name = "", pool = ""]) =>
    withMesh(cli, options, async (mesh) => {
      const remarks: string[] = [];
      const nodes = await mesh.moveNode(name, pool, { onRemark: (remark) => void remarks.push(remark) });
      await present(cli, options, { nodes }, () =>
        nodes.map((node) => `${visible(describeMoved(node))}\n`).join(""),
      );
      for (const remark of [...remarks, ...nodes.flatMap(listRestrictions)]) note(cli, `Note: ${remark}`);
      return EXIT.ok;
    }),
  );
}

function describeMoved({ name, pool, state, reason }: Node): string {
  return `${name} is in pool ${pool}, and is ${state}${reason && `: ${reason}`}`;
}

function listRestrictions(node: Node): readonly string[] {
  const { name, drain, reservation } = node;
  return [
    ...(drain === null ? [] : [`it stays drained until: gpumesh node resume ${name}`]),
    ...(reservation === null
      ? []
      : [`it stays reserved ${reservationOf(node)}; to end that: gpumesh node release ${name}`]),
  ];
}

import type { Command } from "commander";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import type { Node } from "../../client/client.ts";
import { present, withMesh, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { fitted, table } from "../../output/table.ts";
import { describeNode, gpusUsed, memoryUsed, roleOf } from "./describe-node.ts";
import { addConfirmDeadCommand } from "./confirm-dead.ts";
import { addDrainCommands } from "./drain.ts";
import { addNodeExecCommand } from "../job/exec.ts";
import { addNodeHistoryCommand } from "./history.ts";
import { keepAddresses } from "./keep-addresses.ts";
import { addMoveCommand } from "./move.ts";
import { addProbeCommand } from "./probe.ts";
import { addRemoveCommand } from "./remove.ts";
import { addReserveCommands } from "./reserve.ts";
import { addResetGpuCommand } from "./reset-gpu.ts";

/** `gpumesh node list|show|history|drain|resume|reserve|release|move|clear|reset-gpu|exec|confirm-dead|remove|probe` */
export function addNodeCommands(program: Command, bind: Bind): void {
  const group = program.command("node").description("the machines of the mesh");

  bind(group.command("list").description("all nodes"), (cli, options) =>
    withMesh(cli, options, async (mesh, folder) => {
      const nodes = await mesh.nodes();
      await present(cli, options, { nodes }, (width) => nodeTable(nodes, width));
      await keepAddresses(cli, mesh, folder, nodes);
      return EXIT.ok;
    }),
  );

  const show = group
    .command("show")
    .description("one node in detail: its state, why, and what runs there")
    .argument("<name>", "the node's name");
  bind(show, (cli, options, [name]) =>
    withMesh(cli, options, async (mesh) => {
      const nodes = await mesh.nodes();
      const node = nodes.find((candidate) => candidate.name === name);
      if (node === undefined) {
        const known = nodes.map((candidate) => candidate.name);
        throw new CliError(unknownName("node", name ?? "", known), EXIT.failed);
      }
      // A node that does not answer is described without it.
      const leftovers = await mesh.leftovers(node.name).catch(() => null);
      await present(cli, options, { ...node, leftovers }, (width) =>
        describeNode(adaptStates(node, width), leftovers),
      );
      return EXIT.ok;
    }),
  );
  addNodeHistoryCommand(group, bind);
  addDrainCommands(group, bind);
  addReserveCommands(group, bind);
  addMoveCommand(group, bind);
  addResetGpuCommand(group, bind);
  addNodeExecCommand(group, bind);
  addConfirmDeadCommand(group, bind);
  addRemoveCommand(group, bind);
  addProbeCommand(group, bind);
}

const TITLES = ["NAME", "STATE", "GPUS", "SLOTS", "MEMORY", "POOL", "ADDRESS", "ROLE", "VERSION", "REASON"];

/** A narrow terminal gets fewer columns; `node show` has them all. */
export function nodeTable(nodes: readonly Node[], width: number): string {
  const [titles = [], ...rows] = fitted(
    [TITLES, ...nodes.map((node) => row(adaptStates(node, width)))],
    ["ADDRESS", "VERSION"],
    width,
  );
  return table(titles, rows, width);
}

/** Scripts read piped output, which has no width, so it keeps the states that the API has always had. */
function adaptStates(node: Node, width: number): Node {
  if (width < Infinity) return node;
  const shares = node.shares.map((share) => ({ ...share, displayState: share.state }));
  return { ...node, displayState: node.state, shares };
}

function row(node: Node): readonly string[] {
  return [
    node.name,
    node.displayState ?? node.state,
    gpusUsed(node),
    `${node.exactSlotsUsed ?? node.slotsUsed}/${node.slots}`,
    memoryUsed(node),
    node.pool,
    node.address,
    roleOf(node),
    node.version,
    node.displayReason ?? node.reason,
  ];
}

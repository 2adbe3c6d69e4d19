import { createInterface } from "node:readline/promises";
import type { Command } from "commander";
import { note, present, withMesh, type Bind, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";

/** `gpumesh node confirm-dead` */
export function addConfirmDeadCommand(group: Command, bind: Bind): void {
  const command = group
    .command("confirm-dead")
    .description("confirm that a silent machine is off, so that its jobs start again elsewhere")
    .argument("<node>", "the node's name")
    .option("--yes", "do not ask");
  bind<{ readonly yes?: true }>(command, async (cli, options, [node = ""]) => {
    if (options.yes !== true) await ask(cli, node);
    return withMesh(cli, options, async (mesh) => {
      await mesh.confirmDead(node);
      await present(cli, options, { node }, () => `${node} counts as dead; its jobs start again elsewhere\n`);
      return EXIT.ok;
    });
  });
}

/** Throws unless the user types the node's name. A "y" is typed too easily, and a mistake here runs jobs twice. */
async function ask(cli: Cli, node: string): Promise<void> {
  note(
    cli,
    `The jobs of ${node} will restart on other nodes. If ${node} is still running, they will run twice and may corrupt their output.`,
  );
  note(cli, `Make sure that the machine is off, then type its name:`);
  const lines = createInterface({ input: cli.stdin });
  const { value } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (value?.trim() !== node) throw new CliError("the name does not match; nothing was changed", EXIT.failed);
}

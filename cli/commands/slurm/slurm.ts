import { Argument, type Command } from "commander";
import { errorMessage } from "../../../runtime/errors.ts";
import type { QueryName } from "../../../slurm/model/queries/queries.ts";
import { answerAbout, COMMAND_NAMES } from "../../../slurm/model/usage.ts";
import { NeedsOwnProcess, note, print, type Action, type Bind } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";

const COMMANDS: Readonly<Record<string, () => Promise<Action<unknown>>>> = {
  sbatch: async () => (await import("./sbatch.ts")).sbatch,
  srun: async () => (await import("./srun.ts")).srun,
};

/** `gpumesh slurm` */
export function addSlurmCommands(program: Command, bind: Bind): void {
  const group = program
    .command("slurm")
    .description("run Slurm's commands on the mesh, or install them under their own names")
    .addArgument(new Argument("<name>", "one of Slurm's commands").choices(COMMAND_NAMES))
    .argument("[arguments...]", "its options and arguments, as for Slurm")
    .passThroughOptions();
  bind(group, async (cli, options, [name = "", ...words]) => {
    try {
      const about = answerAbout(name, words);
      if (about === null) return await (await loadCommand(name))(cli, options, words);
      await print(cli, about);
      return EXIT.ok;
    } catch (error) {
      if (error instanceof NeedsOwnProcess) throw error;
      for (const line of errorMessage(error).split("\n")) note(cli, `${name}: error: ${line}`);
      return EXIT.failed;
    }
  });
  const install = group
    .command("install")
    .description(`write the commands ${COMMAND_NAMES.join(", ")} into a folder`)
    .argument("<folder>", "a folder for your PATH, e.g. ~/.local/bin");
  bind(install, async (...call) => (await import("./install.ts")).install(...call));
}

async function loadCommand(name: string): Promise<Action<unknown>> {
  return COMMANDS[name]?.() ?? (await import("./query.ts")).query(name as QueryName);
}

import { Option, type Command } from "commander";
import { withMesh, type Bind } from "../../cli.ts";
import { checkOneJob, jobOrComponentNamed } from "./choice/job-words.ts";
import { runExecSession, commandLineOrShell } from "./exec-session.ts";
import { wholeNumber } from "../whole-number.ts";

/** `gpumesh job exec` */
export function addExecCommand(group: Command, bind: Bind): void {
  const command = group
    .command("exec")
    .description(
      "run a command beside a rank, with the rank's user, environment, folder and GPUs; exits with the command's code",
    )
    .argument("<id>", "the job's number or name; 12+gen for a component")
    .argument("[command...]", "after `--`; a single word is run as a shell command line (default: a shell)")
    .option("--rank <number>", "beside this rank (default: 0)")
    .addOption(
      new Option("--node <name>", "on this node of the job, even if it has no rank").conflicts("rank"),
    );
  bind<{ readonly rank?: string; readonly node?: string }>(
    command,
    async (cli, options, [word, ...words]) => {
      checkOneJob(word);
      const rank = wholeNumber("--rank", options.rank) ?? 0;
      const commandLine = commandLineOrShell(words);
      return withMesh(cli, options, async (mesh) => {
        const id = await jobOrComponentNamed(mesh, word);
        return runExecSession(cli, (how) =>
          mesh.exec(id, { ...how, commandLine, rank, node: options.node ?? "" }),
        );
      });
    },
  );
}

/** `gpumesh node exec` */
export function addNodeExecCommand(group: Command, bind: Bind): void {
  const command = group
    .command("exec")
    .description(
      "run a command on a machine itself, as the user of its daemon; exits with the command's code",
    )
    .argument("<name>", "the node's name")
    .argument("[command...]", "as for `job exec`");
  bind(command, (cli, options, [name = "", ...words]) => {
    const commandLine = commandLineOrShell(words);
    return withMesh(cli, options, (mesh) =>
      runExecSession(cli, (how) => mesh.execOnNode(name, { ...how, commandLine })),
    );
  });
}

import type { Command } from "commander";
import type { Bind } from "../../cli.ts";
import { addOptions } from "../submit/declare-options.ts";
import { JOB_OPTIONS } from "../submit/job-options.ts";
import { openShell, type ShellFlags } from "./shell-job.ts";

/** `gpumesh shell` */
export function addShellCommand(program: Command, bind: Bind): void {
  const command = program
    .command("shell")
    .description("open a shell with GPUs of its own; they are free again when you leave it")
    .option("-d, --detach", "only hold the GPUs, for ssh and job exec")
    .option(
      "--idle <duration>",
      "end it after this time without CPU use, GPU use, and output or, with -d, a connection (default: 30m)",
    );
  bind<ShellFlags>(addOptions(command, JOB_OPTIONS), (cli, options) => openShell(cli, options));
}

import type { Command } from "commander";
import type { Bind } from "../../../cli.ts";

/** `gpumesh job checkout` */
export function addCheckoutCommand(group: Command, bind: Bind): void {
  const command = group
    .command("checkout")
    .description("write the code and the job file that a job ran into a folder")
    .argument("<id>", "the job's number or name; 12_7 for a task of an array")
    .argument("<folder>", "a new or empty folder")
    .option("--no-data", "leave out the folders that were uploaded with --data ./FOLDER");
  bind<{ readonly data: boolean }>(command, async (cli, options, [word = "", folder = ""]) =>
    (await import("./checkout.ts")).checkOut(cli, options, word, folder),
  );
}

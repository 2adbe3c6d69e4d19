import type { Command } from "commander";
import type { Bind } from "../../cli.ts";

/** `gpumesh debug bundle` */
export function addDebugCommands(program: Command, bind: Bind): void {
  const command = program
    .command("debug")
    .description("collect diagnostics for a bug report")
    .command("bundle")
    .description("write one file for support: states, events, findings, and this machine's settings and log")
    .argument("[file]", "a new file; - for stdout (default: gpumesh-debug-TIME.tar.gz here)")
    .option("--data <dir>", "the data folder of this machine's node");
  bind<{ readonly data?: string }>(command, async (cli, options, [file]) => {
    const { writeBundle } = await import("./bundle.ts");
    return writeBundle(cli, options, file);
  });
}

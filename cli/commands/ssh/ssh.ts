import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { Command } from "commander";
import { shellWord } from "../../../scheduler/model/text/shell-word.ts";
import { present, withMesh, type Bind, type Cli } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { jobNamed } from "../job/choice/job-words.ts";

/** `gpumesh ssh-config`, and the proxy that its entry calls. */
export function addSshCommands(program: Command, bind: Bind): void {
  const config = program
    .command("ssh-config")
    .description(
      "print an entry for ~/.ssh/config, with which ssh, scp, rsync and editors reach JOB.gpumesh",
    );
  bind(config, async (cli, options) => {
    const { contextFolder } = await import("../../client/context.ts");
    const context = resolve(cli.cwd, contextFolder(options.context, cli.environment));
    // Editors do not start ssh with the PATH of a shell.
    const proxy = [...findOwnCommand(cli), "ssh-proxy", "--context", context]
      .map(shellWord)
      .join(" ")
      .replaceAll("%", "%%");
    const entry = `Host *.gpumesh
  ProxyCommand ${proxy} %n
  # ssh talks only to that program, and the mesh's certificates secure the rest.
  StrictHostKeyChecking no
  UserKnownHostsFile /dev/null
  LogLevel ERROR
`;
    await present(cli, options, { entry }, () => entry);
    return EXIT.ok;
  });

  const proxy = program.command("ssh-proxy", { hidden: true }).argument("<host>");
  bind(proxy, async (cli, options, [host = ""]) => {
    const { serveSsh } = await import("./ssh-server.ts");
    return withMesh(cli, options, async (mesh) => {
      await serveSsh(cli, mesh, await jobNamed(mesh, host.replace(/\.gpumesh$/, "")));
      return EXIT.ok;
    });
  });
}

/** The installed command, whose path outlasts upgrades, or else this very program. */
function findOwnCommand({ environment: { PATH: path = "" } }: Cli): readonly string[] {
  const installed = path
    .split(":")
    .map((folder) => resolve(folder, "gpumesh"))
    .find((file) => existsSync(file) && statSync(file).isFile());
  return installed === undefined ? process.argv.slice(0, 2) : [installed];
}

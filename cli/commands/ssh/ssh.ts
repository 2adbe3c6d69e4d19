import { existsSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { resolve } from "node:path";
import type { Command } from "commander";
import { shellWord } from "../../../model/text/shell-word.ts";
import { present, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { jobOrComponentNamed } from "../job/choice/job-words.ts";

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
    const { HOST_ALIAS, openHostKey } = await import("./host-key.ts");
    const keys = resolve(cli.environment["HOME"] ?? homedir(), ".local/share/gpumesh-ssh");
    const { knownHosts } = openHostKey(keys);
    // Editors do not start ssh with the PATH of a shell.
    const proxy = [...findOwnCommand(cli), "ssh-proxy", "--context", context, "--keys", keys]
      .map(shellWord)
      .join(" ")
      .replaceAll("%", "%%");
    // The file may lack its last newline. Earlier entries take precedence, and rarely name both files of known hosts.
    const entry = `
Host *.gpumesh
  ProxyCommand ${proxy} %h %n
  HostKeyAlias ${HOST_ALIAS}
  GlobalKnownHostsFile ${JSON.stringify(knownHosts)}
  UserKnownHostsFile ${JSON.stringify(knownHosts.replaceAll("%", "%%"))}
`;
    await present(cli, options, { entry }, () => entry);
    return EXIT.ok;
  });

  const proxy = program
    .command("ssh-proxy", { hidden: true })
    .argument("<host>")
    .argument("[typed]")
    .option("--keys <folder>");
  bind<GlobalOptions & { readonly keys?: string }>(proxy, async (cli, options, [resolved = "", typed]) => {
    // ssh puts %h in lower case, and paramiko does not expand %n (TOKENS_BY_CONFIG_KEY in paramiko/config.py).
    const host = typed?.toLowerCase() === resolved ? typed : resolved;
    const { generateHostKey, openHostKey } = await import("./host-key.ts");
    // The entries of 0.3.0 name no folder, and accept any key.
    const key = options.keys === undefined ? generateHostKey() : openHostKey(options.keys).key;
    const { serveSsh } = await import("./ssh-server.ts");
    return withMesh(cli, options, async (mesh) => {
      await serveSsh(cli, mesh, await jobOrComponentNamed(mesh, host.replace(/\.gpumesh$/, "")), {
        host: typed ?? host,
        key,
      });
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

import { readFileSync } from "node:fs";
import { Command } from "commander";
import { installedFolder } from "../installer/installed-folder.ts";
import { SetupError } from "../setup/data-folder.ts";
import { setUpOverSsh, type SetupProgress } from "../setup/service/over-ssh.ts";
import { ProgressTable } from "../setup/service/progress-table.ts";
import { parseHosts } from "../setup/service/ssh-hosts.ts";

const WORDS: Readonly<Record<SetupProgress["kind"], string>> = {
  waits: "waits",
  works: "...",
  ready: "ready",
  failed: "FAILED:",
};

/** What `install.sh init --ssh hosts.txt` calls. Options that it does not know are those of every node. */
export function overSshCommand(): Command {
  return new Command("over-ssh")
    .description("set up a mesh on a list of machines")
    .argument("<init>")
    .argument("[options...]")
    .requiredOption("--ssh <file>", "the machines, one a line, each with the options of its node")
    .allowUnknownOption()
    .action(async (_: string, options: readonly string[], { ssh: path }: { readonly ssh: string }) => {
      const archive = installedFolder();
      if (archive === null)
        throw new SetupError("gpumesh is not installed. Run install.sh from an archive or a checkout");
      const hosts = parseHosts(readFileSync(path, "utf8"), path);
      const names = hosts.map(({ target }) => target);
      const table = new ProgressTable(names, process.stdout);
      const onStep = (target: string, { kind, text }: SetupProgress): void =>
        table.set(target, `${WORDS[kind]} ${text}`.trimEnd());
      const areReady = await setUpOverSsh({ hosts, options, archive, onStep });
      if (!areReady)
        throw new SetupError(
          "not all machines are ready. Run the same command again; it does not change machines that are ready",
        );
      process.stdout.write(`\nAll machines are ready. Try: ssh ${names[0]} gpumesh node list\n`);
    });
}

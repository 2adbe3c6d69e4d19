import type { Command } from "commander";
import { errorMessage } from "../../../runtime/errors.ts";
import { PASSPHRASE_OPTION, readPassphrase } from "../../../runtime/read-passphrase.ts";
import { DataFolder, SetupError } from "../../setup/data-folder.ts";
import { configOf, type NodeOptions } from "../node-options.ts";

interface RestoreOptions extends NodeOptions {
  readonly passphraseFile?: string;
  readonly dryRun: boolean;
  readonly start: boolean;
}

/**
 * `gpumesh mesh restore`
 *
 * @param command has the options of a node
 * @param start starts the daemon of the restored folder, or says how
 */
export function restoreCommand(
  command: Command,
  start: (options: RestoreOptions, folder: DataFolder) => Promise<void>,
): Command {
  return command
    .description("after the loss of all voters, make this machine the only one, from a backup")
    .argument("<file>", "from gpumesh mesh backup; - for stdin")
    .option(...PASSPHRASE_OPTION)
    .option("--dry-run", "only check the file and the passphrase, and show what would come back", false)
    .action(async (file: string, options: RestoreOptions) => {
      // No daemon should load these.
      const { openBackup } = await import("../../backup/backup.ts");
      const { describeRestore } = await import("./report.ts");
      const { chooseNode, mustBeUnused, restoreMesh } = await import("./restore.ts");
      const folder = new DataFolder(options.data);
      if (!options.dryRun) mustBeUnused(folder);
      const backup = await openBackup(file, () => readPassphrase(options.passphraseFile, process)).catch(
        (error: unknown) => {
          throw new SetupError(`${errorMessage(error)}. Nothing was changed`);
        },
      );
      const self = chooseNode(backup, options.name, command.getOptionValueSource("name") === "cli");
      const report = describeRestore(backup, self, Date.now());
      if (options.dryRun) {
        process.stdout.write(`${report}\nThe backup is intact. Nothing was changed.\n`);
        return;
      }
      const settings = await configOf(command, null, null);
      await restoreMesh({ backup, self, folder, settings, now: () => Date.now() });
      process.stdout.write(
        `${report}\nThe mesh is restored; workers reconnect automatically once this daemon is running.\n` +
          `To point a client at this machine: gpumesh mesh find ${settings.advertise}. For new credentials: gpumesh credentials\n`,
      );
      await start(options, folder);
    });
}

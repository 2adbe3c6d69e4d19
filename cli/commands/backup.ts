import { lstat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import { writeDurably } from "../../runtime/node-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { PASSPHRASE_OPTION, readNewPassphrase } from "../../runtime/read-passphrase.ts";
import { present, requireOwnProcess, withMesh, type Bind, type Cli } from "../cli.ts";
import type { Mesh } from "../client/client.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { instant, span } from "../output/times.ts";
import { visibleLines } from "../output/visible.ts";
import { writeToStdout } from "../output/write-result.ts";
import { replaceRecord } from "./replace-record.ts";
import { spanOf } from "./time-flags.ts";
import { wholeNumber } from "./whole-number.ts";

export const EVERY_DEFAULT = "1h";
export const KEEP_DEFAULT = 24;
const FIRST_RESULT_MS_MAX = 30_000;
const POLL_INTERVAL_MS = 250;

interface PassphraseFlags {
  readonly passphraseFile?: string;
}

interface ScheduleFlags extends PassphraseFlags {
  readonly every?: string;
  readonly keep?: string;
  readonly off?: true;
}

type Schedule = Awaited<ReturnType<Mesh["backupSchedule"]>>;

/** `gpumesh mesh backup|backup-schedule` */
export function addBackupCommands(group: Command, bind: Bind): void {
  addBackupCommand(group, bind);
  addScheduleCommand(group, bind);
}

function addBackupCommand(group: Command, bind: Bind): void {
  const command = group
    .command("backup")
    .description("save the mesh's state and key in a file, encrypted with a passphrase")
    .argument("<file>", "the file to write on this machine; - for stdout")
    .option(...PASSPHRASE_OPTION)
    .option("--force", "replace the file if it exists");
  bind<PassphraseFlags & { readonly force?: true }>(command, async (cli, options, [file = ""]) => {
    requireOwnProcess(cli);
    const existing = file === "-" ? null : await lstat(file).catch(() => null);
    if (existing?.isFile() === false)
      throw new CliError(`${file} is not a regular file: name the file to write`, EXIT.usage);
    if (existing !== null && options.force !== true)
      throw new CliError(`${file} exists: give another name, or add --force`, EXIT.usage);
    const passphrase = await askPassphrase(cli, options);
    return withMesh(cli, options, async (mesh) => {
      const bytes = await mesh.backup(passphrase);
      if (file === "-") return writeToStdout(cli, bytes);
      await writeDurably(file, bytes).catch((error: unknown) => {
        throw new CliError(`cannot write ${file}: ${errorMessage(error)}`, EXIT.failed);
      });
      const text =
        `Saved the state of mesh ${mesh.meshId} in ${file}. Do not store the backup or its passphrase on a voter node.\n` +
        "The backup holds no logs, outputs, checkpoints, uploaded code or files of data sets.\n";
      await present(cli, options, { file, bytes: bytes.length }, () => text);
      return EXIT.ok;
    });
  });
}

function addScheduleCommand(group: Command, bind: Bind): void {
  const command = group
    .command("backup-schedule")
    .description(
      "have the leader write backups into a folder, or show the newest; exits with 1 if that failed",
    )
    .argument("[folder]", "an absolute path on every voter, best on a shared file system")
    .option("--every <duration>", `the time between backups (default: ${EVERY_DEFAULT})`)
    .option("--keep <number>", `how many backups stay (default: ${KEEP_DEFAULT})`)
    .option(...PASSPHRASE_OPTION)
    .option("--off", "end the schedule; the files stay");
  bind<ScheduleFlags>(command, async (cli, options, [folder = ""]) => {
    requireOwnProcess(cli);
    if (folder === "" && (options.every ?? options.keep ?? options.passphraseFile) !== undefined)
      throw new CliError("name the folder too: gpumesh mesh backup-schedule FOLDER", EXIT.usage);
    if (folder !== "" && options.off === true) throw new CliError("--off takes no folder", EXIT.usage);
    const everyMs = spanOf("--every", options.every ?? EVERY_DEFAULT);
    const keep = wholeNumber("--keep", options.keep) ?? KEEP_DEFAULT;
    const wanted =
      folder === "" ? null : { folder, everyMs, keep, passphrase: await askPassphrase(cli, options) };
    return withMesh(cli, options, async (mesh) => {
      const read = async (): Promise<object | undefined> => {
        const stored = await mesh.backupSchedule();
        if (stored.folder === "") return undefined;
        return { folder: stored.folder, every: span(stored.everyMs), keep: stored.keep };
      };
      if (wanted !== null || options.off === true)
        await replaceRecord(cli, "the whole schedule", read, () => mesh.scheduleBackups(wanted));
      const schedule = await (wanted === null ? mesh.backupSchedule() : firstResult(mesh));
      await present(cli, options, schedule, () => `${visibleLines(describeSchedule(schedule))}\n`);
      return schedule.failure === "" ? EXIT.ok : EXIT.failed;
    });
  });
}

function askPassphrase(cli: Cli, { passphraseFile }: PassphraseFlags): Promise<string> {
  return readNewPassphrase(passphraseFile, cli).catch((error: unknown) => {
    throw new CliError(errorMessage(error), EXIT.usage);
  });
}

/** Waits for the first backup, so that a folder that cannot be written shows now. */
async function firstResult(mesh: Mesh): Promise<Schedule> {
  for (let waitedMs = 0; ; waitedMs += POLL_INTERVAL_MS) {
    const schedule = await mesh.backupSchedule();
    if (schedule.writtenAtMs > 0 || schedule.failure !== "" || waitedMs >= FIRST_RESULT_MS_MAX)
      return schedule;
    await sleep(POLL_INTERVAL_MS);
  }
}

function describeSchedule({ folder, everyMs, keep, writtenAtMs, writtenOn, failure }: Schedule): string {
  if (folder === "") return "No backups are scheduled. To begin: gpumesh mesh backup-schedule FOLDER";
  return [
    `The leader writes a backup to ${folder} every ${span(everyMs)}, and keeps ${keep}.`,
    writtenAtMs === 0
      ? "None is written yet."
      : `The newest was written at ${instant(writtenAtMs)}, on ${writtenOn}.`,
    ...(failure === "" ? [] : [`The last try failed on ${failure}. The leader tries again each minute.`]),
  ].join("\n");
}

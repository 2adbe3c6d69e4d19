import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { warnOfRepeatedOptions } from "../runtime/repeated-options.ts";
import { errorMessage, hasErrorCode } from "../runtime/errors.ts";
import { shellWord } from "../model/text/shell-word.ts";
import { NeedsOwnProcess, note, withMesh, type Action, type Cli, type GlobalOptions } from "./cli.ts";
import { checkCommandStart } from "./command-start.ts";
import type { EnvFileFlags } from "./commands/submit/environment/env-files.ts";
import { daemonArguments, runDaemonProgram } from "./commands/daemon-program.ts";
import { EXIT, exitCodeOfError } from "./exit-code.ts";
import { refusalAsTyped } from "./output/refusal.ts";
import { refuseUrlsAsPaths } from "./path-values.ts";
import { addVerbs } from "./verbs.ts";
import { version } from "./version.ts";
import { durationSeconds } from "../model/text/duration.ts";

/** Runs `gpumesh` with these arguments and returns its exit code. Errors go to stderr. */
export async function runCli(cli: Cli, argv: readonly string[]): Promise<number> {
  const forDaemon = daemonArguments(argv);
  if (forDaemon !== null) return runDaemonProgram(forDaemon);
  let exitCode: number = EXIT.ok;
  const typed = new Map<string, unknown>();
  const bind = <Options>(command: Command, action: Action<Options>): void => {
    addGlobalOptions(command).action(async () => {
      refuseUrlsAsPaths(command);
      const warning = checkCommandStart(command, argv);
      if (warning !== null) note(cli, warning);
      const options = { ...DEFAULTS, ...command.optsWithGlobals<Options & GlobalOptions>() };
      for (const option of command.options)
        typed.set(option.name(), command.getOptionValue(option.attributeName()));
      const [caller, flags] =
        ("envFile" in options || "env" in options) &&
        command.options.some(({ long }) => long === "--env-file")
          ? await (
              await import("./commands/submit/environment/env-files.ts")
            ).readEnvFiles(cli, options as typeof options & EnvFileFlags)
          : [cli, options];
      exitCode = await action(caller, flags, command.args);
    });
  };
  const program = emptyProgram(cli);
  await addVerbs(program, bind, argv[0] ?? "");
  warnOfRepeatedOptions(program, (message) => note(cli, message));
  const advise = async (error?: CommanderError): Promise<void> => {
    const { adviseOnUsage } = await import("./usage-advice.ts");
    for (const line of await adviseOnUsage(program, error)) note(cli, line);
  };
  try {
    await program.parseAsync(argv, { from: "user" });
    if (exitCode === EXIT.usage) await advise();
    return exitCode;
  } catch (error) {
    if (error instanceof NeedsOwnProcess) throw error;
    if (error instanceof CommanderError && error.exitCode !== 0 && error.code !== "commander.help") {
      await advise(error);
      note(cli, "(--help says more)");
    }
    // The client for laptops sets this variable.
    const update = cli.environment["GPUMESH_CLIENT_UPDATE"];
    if (
      update &&
      hasErrorCode(error, "UNIMPLEMENTED", "commander.unknownCommand", "commander.unknownOption") &&
      (await meshDiffers(cli))
    )
      note(cli, `This client is ${version()}. To update it to the mesh's version: sh ${shellWord(update)}`);
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
    const message = errorMessage(error);
    const isRefusal = error instanceof Error && error.name === "ApiError";
    note(cli, `gpumesh: ${isRefusal ? refusalAsTyped(message, typed) : message}`);
    if (exitCodeOfError(error) === EXIT.usage) await advise();
    return exitCodeOfError(error);
  }
}

const DEFAULTS: GlobalOptions = { output: "table" };
const HELP_COLUMNS = 80;
const TIMEOUT_SECONDS_MAX = 86_400;

function emptyProgram(cli: Cli): Command {
  return addGlobalOptions(new Command("gpumesh"))
    .description("run batch jobs on your own GPU VMs")
    .version(version(), "--version", "print the version")
    .enablePositionalOptions()
    .showSuggestionAfterError(false)
    .exitOverride()
    .configureOutput({
      getOutHelpWidth: () => cli.stdout.columns ?? HELP_COLUMNS,
      getErrHelpWidth: () => cli.stderr.columns ?? HELP_COLUMNS,
      writeOut: (text) => void cli.stdout.write(text),
      writeErr: (text) => void cli.stderr.write(text),
    });
}

/** Every command takes these options, and so does `gpumesh` itself, before the command. */
export function addGlobalOptions(command: Command): Command {
  return command
    .addOption(
      new Option(
        "--context <folder>",
        "the folder with your credentials for the mesh (default: $GPUMESH_CONTEXT, else ~/.config/gpumesh)",
      ),
    )
    .addOption(
      new Option(
        "-o, --output <format>",
        "the output format; json has the field names of api.proto (default: table)",
      ).choices(["table", "json"]),
    )
    .addOption(
      new Option("--timeout <seconds>", "how long to try when no daemon answers (default: 30)").argParser(
        seconds,
      ),
    );
}

function seconds(text: string): number {
  const value = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) : durationSeconds(text);
  if (value === null || value > TIMEOUT_SECONDS_MAX)
    throw new InvalidArgumentError(
      `give seconds, from 0 to ${TIMEOUT_SECONDS_MAX}, or a duration such as 5m`,
    );
  return value;
}

/** Whether the leader is known to run another version. Most unknown options are typing errors, so this does not wait long. */
async function meshDiffers(cli: Cli): Promise<boolean> {
  let theirs = version();
  await withMesh(cli, { ...DEFAULTS, timeout: 2 }, async (mesh) => {
    theirs = (await mesh.nodes()).find(({ leader }) => leader)?.version ?? theirs;
    return EXIT.ok;
  }).catch(() => undefined);
  return theirs !== version();
}

import { readFileSync } from "node:fs";
import { Command, InvalidArgumentError, Option } from "commander";
import { errorMessage } from "../../runtime/errors.ts";
import { decodeText } from "../../runtime/text-of-bytes.ts";
import type { Answers } from "../hardware/gpu-model.ts";
import type { CommandEnd } from "../../runtime/run-command.ts";

/**
 * The limit for each nvidia-smi command. A healthy machine answers in about a second; a broken driver may never answer.
 */
const TIMEOUT_MS = 30_000;

/** The contents of the given files with nvidia-smi output, and the exit code that belongs to them. */
interface ProbeOptions {
  readonly nvidiaSmiXml?: string;
  readonly list?: string;
  readonly topo?: string;
  readonly exitCode?: number;
}

/** `gpumeshd probe` prints the hardware of this machine as JSON, or that of another machine from the given files. */
export function probeCommand(): Command {
  return new Command("probe")
    .description("print the GPUs, network and health of this machine as JSON")
    .addOption(fileOption("--nvidia-smi-xml", "-q -x"))
    .addOption(fileOption("--list", "-L"))
    .addOption(fileOption("--topo", "topo -m"))
    .option("--exit-code <number>", "the exit code of nvidia-smi that came with the files", exitCodeOf)
    .action(async (options: ProbeOptions) => {
      const { askNvidiaSmi, gpuModelOf } = await import("../hardware/gpu-model.ts");
      const { readHost } = await import("../hardware/host.ts");
      const given = answersIn(options);
      const document =
        given === null
          ? { ...gpuModelOf(await askNvidiaSmi({ timeoutMs: TIMEOUT_MS })), host: await readHost() }
          : gpuModelOf(given);
      process.stdout.write(`${JSON.stringify(document)}\n`);
    });
}

function fileOption(flag: string, question: string): Option {
  return new Option(
    `${flag} <file>`,
    `read this output of nvidia-smi ${question} instead of asking this machine`,
  ).argParser(textOf);
}

function answersIn({ nvidiaSmiXml, list, topo, exitCode }: ProbeOptions): Answers | null {
  const given = [nvidiaSmiXml, list, topo].some((text) => text !== undefined);
  if (!given && exitCode === undefined) return null;
  const answer = (stdout: string | undefined): CommandEnd | null =>
    stdout === undefined ? null : { kind: "exited", exitCode: exitCode ?? 0, stdout, stderr: "" };
  // An exit code without a file belongs to a command that wrote nothing.
  return { query: answer(given ? nvidiaSmiXml : ""), list: answer(list), topology: answer(topo) };
}

function textOf(path: string): string {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    throw new InvalidArgumentError(`It cannot be read: ${errorMessage(error)}`);
  }
}

function exitCodeOf(text: string): number {
  if (!/^\d{1,3}$/.test(text) || Number(text) > 255)
    throw new InvalidArgumentError("Give a number from 0 to 255.");
  return Number(text);
}

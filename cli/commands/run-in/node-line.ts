import { launchOf } from "../../../jobfile/command/launch-of.ts";
import { deepspeedCall } from "../../../launch/deepspeed.ts";
import { checkedLine } from "../../../launch/fail-fast.ts";
import { quoteWord, withArguments } from "../../../launch/shell.ts";
import type { NamedValue } from "../../../model/job/job.ts";
import { looksLikeCredential } from "../../../model/secrets/credential-names.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { splitCommands } from "../submit/shell-commands.ts";

/** These start their ranks on the other nodes themselves. */
const STARTS_RANKS = /(?:^|\/)(?:mpirun|mpiexec|horovodrun)$/;

/** The `launch` of a job file, as far as `launchOf` makes one. */
interface Launch {
  readonly everyNode?: { readonly commandLine: string; readonly processesPerNode?: number };
  readonly deepspeed?: {
    readonly script: string;
    readonly arguments: string;
    readonly processesPerNode?: number;
  };
}

/** How the nodes of a shell start a command line. */
export interface NodeLine {
  readonly commandLine: string;
  /** 0 for one process for each GPU. */
  readonly processesPerNode: number;
  readonly onlyFirstNode: boolean;
  /** The number of nodes that the line itself asks for. */
  readonly nodes: { readonly option: string; readonly count: string } | undefined;
}

/** Treats launchers and failed steps as `run` does. Throws a usage error. */
export function planLine(typed: string, variables: readonly NamedValue[]): NodeLine {
  const launch = launchOf(typed);
  if ("refused" in launch) throw new CliError(`${launch.refused}: ${launch.cure}`, EXIT.usage);
  const { everyNode, deepspeed }: Launch = launch.block["launch"] ?? {};
  const line = deepspeed
    ? withArguments(`${deepspeedCall("python3")} ${deepspeed.script}`, deepspeed.arguments)
    : (everyNode?.commandLine ?? typed);
  return {
    commandLine: [
      ...variables.map(formatExport),
      checkedLine({ failFast: true, detectBash: true, commandShell: "bash", environment: variables }, line),
    ].join("\n"),
    processesPerNode: (everyNode ?? deepspeed)?.processesPerNode ?? 0,
    onlyFirstNode: splitCommands(typed).some(({ program }) => STARTS_RANKS.test(program)),
    nodes: launch.nodes,
  };
}

/** The line waits for a first line of input, so its start on the node overlaps with the update of the files. */
export function gateLine(commandLine: string, subfolder: string): string {
  const enter = subfolder === "" ? "" : `cd ${quoteWord(`./${subfolder}`)} || exit\n`;
  return `read -r _ || exit\n${enter}${commandLine}`;
}

/** As in a job, only `$NAME` and `${NAME}` are expanded. */
function formatExport({ name, value }: NamedValue): string {
  if (!/^[A-Za-z_]\w*$/.test(name))
    throw new CliError(`--env ${JSON.stringify(name)}: give a name of letters, digits and _`, EXIT.usage);
  // The audit trail has the command line.
  if (value !== "" && looksLikeCredential(name, value))
    throw new CliError(
      `--env ${name}: run --in takes no secrets; give it to the shell: gpumesh shell -d --secret ${shellWord(name)}`,
      EXIT.usage,
    );
  const pieces = value.split(/(\$[A-Za-z_]\w*|\$\{[A-Za-z_]\w*\})/);
  return `export ${name}=${pieces.map((piece, nth) => (nth % 2 === 0 ? quoteWord(piece) : `"${piece}"`)).join("")}`;
}

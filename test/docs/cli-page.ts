import { isDeepStrictEqual } from "node:util";
import { EXIT } from "../../cli/exit-code.ts";
import { readHelp, type Entry, type Help } from "./help.ts";
import { anchor, code, codeBlock, headingLink, page, prose, table } from "./markdown.ts";
import { Repeats } from "./repeats.ts";

const EXIT_MEANINGS: Readonly<Record<keyof typeof EXIT, string>> = {
  ok: "Success.",
  failed: "The operation failed, or the job, node or other thing that it needs does not exist.",
  usage: "Wrong usage, or faults in a job file. Nothing was done.",
  unreachable: "No daemon answers, or the mesh has no leader. Trying again later may help.",
  warned:
    "`gpumesh doctor` has found something that may become a failure, or `gpumesh job test-resume` cannot tell.",
  interrupted: "Ctrl-C, or the job was cancelled.",
};

/** For these options the help shows the default of this machine and user. The page states the rule. */
const LOCAL_DEFAULTS: readonly (readonly [RegExp, string])[] = [
  [
    /(?<=^data folder of the daemon \(default: )".*"/,
    "`/var/lib/gpumesh` for root, else `~/.local/share/gpumesh`",
  ],
  [/(?<=credentials \(default: )".*"/, "$GPUMESH_CONTEXT, else `~/.config/gpumesh`"],
  [/(?<=^name of this node.*\(default: )".*"/, "the host name"],
];

export async function renderCliPage(): Promise<string> {
  const root = await readHelp();
  const groups = [...Map.groupBy(root.subcommands, ({ group }) => group)];
  const exitCodes = Object.entries(EXIT).map(([name, number]) => [
    String(number),
    EXIT_MEANINGS[name as keyof typeof EXIT],
  ]);
  const repeats = new Repeats();
  return page("Command line reference", "the help texts in cli/ and daemon/commands/", [
    "`gpumesh COMMAND --help` prints all options of a command. This page describes shared options at the first command\nthat has them, and names them at the others. See also the [global options](#global-options) and the\n[exit codes](#exit-codes).",
    groups.map(([group, commands]) => `- ${group}: ${commandLinks(commands)}`).join("\n"),
    "## Global options",
    "All commands take `--context`, `--output` and `--timeout`, except those that set up this machine or read its data\nfolder, such as `init`, `login` and `mesh recover`.",
    parameterTable(root.parameters),
    "## Exit codes",
    table(["Code", "Meaning"], exitCodes),
    "`gpumesh run` and `gpumesh job wait` also pass on the exit code of a job that failed.",
    ...groups.flatMap(([group, commands]) => [
      `## ${group}`,
      ...commands.flatMap((help) => commandSections(help, root, repeats)),
    ]),
  ]);
}

function commandSections(help: Help, root: Help, repeats: Repeats): readonly string[] {
  const { command, paragraphs, examples, subcommands } = help;
  const isTop = command.split(" ").length === 2;
  const heading = `${isTop ? "###" : "####"} ${command}`;
  const ownExamples = examples
    .filter((line) => !subcommands.some((below) => below.examples.includes(line)))
    .map((line) => `Example: ${code(line)}`);
  const shortForm = isTop ? undefined : root.subcommands.find((top) => isSameCommand(top, help));
  if (shortForm !== undefined)
    return [heading, `The same as ${headingLink(shortForm.command)}.`, ...ownExamples];
  return [
    heading,
    ...paragraphs.map((text) =>
      prose(text.replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, ".")),
    ),
    usageBlock(help),
    ...parameterBlocks(help, root, repeats),
    ...ownExamples,
    subcommands.length === 0 ? "" : `Commands: ${commandLinks(subcommands)}.`,
    ...subcommands.flatMap((below) => commandSections(below, root, repeats)),
  ];
}

function isSameCommand(a: Help, b: Help): boolean {
  return (["paragraphs", "usage", "parameters", "subcommands"] as const).every((key) =>
    isDeepStrictEqual(a[key], b[key]),
  );
}

function commandLinks(commands: readonly Help[]): string {
  return commands
    .map(({ command }) => `[${code(command.replace(/.* /, ""))}](#${anchor(command)})`)
    .join(", ");
}

/** Without arguments, the usage line would only repeat the heading. */
function usageBlock({ command, usage, parameters }: Help): string {
  return parameters.every(([term]) => term.startsWith("-")) ? "" : codeBlock("text", `${command} ${usage}`);
}

function parameterBlocks({ command, parameters }: Help, root: Help, repeats: Repeats): readonly string[] {
  const items = parameters
    .filter((entry) => !root.parameters.some((global) => isDeepStrictEqual(global, entry)))
    .map((entry) => ({
      entry,
      name: code(/--[\w-]+/.exec(entry[0])?.[0] ?? entry[0]),
      text: entry.join(" "),
    }));
  const { own, references } = repeats.split(headingLink(command), items);
  return [parameterTable(own.map(({ entry }) => entry)), ...references];
}

function parameterTable(entries: readonly Entry[]): string {
  const rows = entries.map(([term, description]) => [
    code(term),
    prose(LOCAL_DEFAULTS.reduce((text, [local, rule]) => text.replace(local, () => rule), description)),
  ]);
  return table(["Argument or option", "Description"], rows);
}

import { EXIT } from "../../cli/exit-code.ts";
import { readHelp, type Entry, type Help } from "./help.ts";
import { code, codeBlock, headingLink, page, prose, table } from "./markdown.ts";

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
  return page("Command line reference", "the help texts in cli/ and daemon/commands/", [
    "`gpumesh COMMAND --help` prints the same in a terminal. See also the [global options](#global-options) and the\n[exit codes](#exit-codes).",
    ...groups.map(([group, commands]) => commandTable(group, commands)),
    "## Global options",
    "All commands take `--context`, `--output` and `--timeout`, except those that set up this machine or read its data\nfolder, such as `init`, `login` and `mesh recover`.",
    parameterTable(root.parameters),
    "## Exit codes",
    table(["Code", "Meaning"], exitCodes),
    "`gpumesh run` and `gpumesh job wait` also pass on the exit code of a job that failed.",
    ...groups.flatMap(([group, commands]) => [
      `## ${group}`,
      ...commands.flatMap((help) => commandSections(help, root)),
    ]),
  ]);
}

function commandSections(help: Help, root: Help): readonly string[] {
  const { command, usage, paragraphs, parameters, examples, subcommands } = help;
  const own = parameters.filter((entry) => !root.parameters.some((global) => global.join() === entry.join()));
  const ownExamples = examples.filter((line) => !subcommands.some((below) => below.examples.includes(line)));
  return [
    `${command.split(" ").length === 2 ? "###" : "####"} ${command}`,
    ...paragraphs.map((text) =>
      prose(text.replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, ".")),
    ),
    codeBlock("text", `${command} ${usage}`),
    parameterTable(own),
    ...ownExamples.map((line) => `Example: ${code(line)}`),
    commandTable("Command", subcommands),
    ...subcommands.flatMap((below) => commandSections(below, root)),
  ];
}

function commandTable(head: string, commands: readonly Help[]): string {
  return table(
    [head, "Description"],
    commands.map(({ command, paragraphs: [summary = ""] }) => [headingLink(command), prose(summary)]),
  );
}

function parameterTable(entries: readonly Entry[]): string {
  const rows = entries.map(([term, description]) => [
    code(term),
    prose(LOCAL_DEFAULTS.reduce((text, [local, rule]) => text.replace(local, () => rule), description)),
  ]);
  return table(["Argument or option", "Description"], rows);
}

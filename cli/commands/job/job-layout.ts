import type { Command } from "commander";
import { note, present, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";
import type { DryNode, DryProcess } from "../../../launch/dry-run.ts";
import { jobId } from "../../../model/ids.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { addFile, FILE_HELP, fileOf, readJobFile, type FileOption } from "../submit/read-job-file.ts";
import { printFaults } from "../submit/print-faults.ts";

/** `gpumesh job layout` */
export function addLayoutCommand(group: Command, bind: Bind): void {
  const layout = group
    .command("layout")
    .description("print what a job would run on which node, with its environment; needs no mesh")
    .option(
      "--nodes <nodes>",
      "address:GPUs of each node, e.g. 10.0.0.4:4,10.0.0.5:4 (default: what the job asks for)",
    );
  bind<FileOption & { readonly nodes?: string }>(addFile(layout, FILE_HELP), async (cli, options, words) => {
    const given = options.nodes?.split(",").map(nodeOf);
    const { parseJobFile } = await import("../../../jobfile/parse-job-file.ts");
    const { runnablePartOf } = await import("../../../jobfile/batch-ai/not-supported.ts");
    const { resolve } = await import("../../../jobfile/resolve.ts");
    const { dryRun } = await import("../../../launch/dry-run.ts");
    const parsed = parseJobFile(await readJobFile(cli, fileOf(options, words)));
    if (parsed.kind === "faults") return printFaults(cli, options, { faults: parsed.faults });
    const { specBy } = await import("../../../model/job/alternatives.ts");
    const { splitComponents } = await import("../../../model/job/component-specs.ts");
    const processes = splitComponents(resolve(runnablePartOf(parsed.job)), jobId(1)).flatMap((preferred) => {
      const nodes = given ?? nodesFor(preferred);
      const fitting = preferred.alternatives?.findIndex(({ nodeCount }) => nodeCount <= nodes.length);
      const spec = specBy(preferred, fitting);
      const { nodeCount, component } = spec;
      const whose = component === undefined ? "the job" : `component ${component.name}`;
      const counts = `${whose}'s nodeCount is ${nodeCount}, but --nodes lists ${nodes.length}`;
      if (nodes.length < nodeCount) throw new CliError(`${counts}: give at least ${nodeCount}`, EXIT.usage);
      if (nodes.length > nodeCount) note(cli, `${counts}: ${whose} gets the first ${nodeCount}`);
      const own = dryRun(spec, nodes.slice(0, nodeCount));
      if ("kind" in own) throw new CliError(own.reason, EXIT.usage);
      return component === undefined ? own : own.map((one) => ({ ...one, component: component.name }));
    });
    for (const { path, reason } of parsed.notSupportedYet) note(cli, `left out: ${path}: ${reason}`);
    await present(cli, options, { processes }, () => describeLayout(processes));
    return EXIT.ok;
  });
}

/** `gpumesh launchers` */
export function addLaunchersCommand(program: Command, bind: Bind): void {
  const command = program
    .command("launchers")
    .description("list the launchers, and what each passes to a job's processes; needs no mesh");
  bind(command, async (cli, options) => {
    const { describeLauncher, launchers } = await import("../submit/launchers.ts");
    const known = launchers();
    await present(cli, options, { launchers: known }, (width) =>
      known.map((launcher) => describeLauncher(launcher, width)).join("\n"),
    );
    return EXIT.ok;
  });
}

/** As many nodes and GPUs as the job asks for, with invented names. */
function nodesFor({ nodeCount, shape }: JobSpec): readonly DryNode[] {
  const gpus = shape.kind === "share" ? shape.gpus : shape.gpusAtLeast;
  return Array.from({ length: nodeCount }, (_, index) => ({ host: `node${index + 1}`, gpus }));
}

function nodeOf(text: string): DryNode {
  const match = /^(?:\[(?<v6>[0-9a-fA-F:.]+)\]|(?<host>[^:[\]\s]+)):(?<gpus>\d{1,3})$/.exec(text.trim());
  const host = match?.groups?.["v6"] ?? match?.groups?.["host"];
  if (host === undefined)
    throw new CliError(
      `--nodes ${JSON.stringify(text)}: give address:GPUs of each node, e.g. 10.0.0.4:4`,
      EXIT.usage,
    );
  return { host, gpus: Number(match?.groups?.["gpus"]) };
}

/**
 * Each process with its own variables. The variables that all processes share come once, at the end, because in a large
 * job they would hide the rest.
 */
function describeLayout(processes: readonly DryProcess[]): string {
  const [first, ...others] = processes;
  const shared = Object.entries(first?.environment ?? {}).filter(
    ([name, value]) => others.length > 0 && others.every(({ environment }) => environment[name] === value),
  );
  const names = new Set(shared.map(([name]) => name));
  const blocks = processes.map((one) => describeProcess(one, names));
  if (shared.length > 0) blocks.push(linesOf(["all of them have", ...variableLines(shared)]));
  return blocks.join("\n");
}

function describeProcess(
  process: DryProcess & { readonly component?: string },
  shared: ReadonlySet<string>,
): string {
  const { component, node, name, environment, stdout, stderr } = process;
  const own = Object.entries(environment).filter(([variable]) => !shared.has(variable));
  return linesOf([
    `${component === undefined ? "" : `${component}: `}${name} on ${node}`,
    ...commandOf(process)
      .split("\n")
      .map((line, nth) => `  ${nth === 0 ? "runs" : "    "}    ${line}`),
    `  writes  ${stdout}`,
    `          ${stderr}`,
    ...variableLines(own),
  ]);
}

/** The command without the script that prepares `mpirun`, and without the one around each rank. */
function commandOf({ name, argv }: DryProcess): string {
  if (name === "mpirun") return `${argv.slice(3, argv.indexOf("/bin/sh", 3)).join(" ")} ...`;
  return (argv[1] === "-c" ? argv[2] : undefined) ?? argv.join(" ");
}

function variableLines(variables: readonly (readonly [name: string, value: string])[]): readonly string[] {
  return variables.toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([name, value]) => `  ${name}=${value}`);
}

function linesOf(lines: readonly string[]): string {
  return lines.map((line) => `${visible(line)}\n`).join("");
}

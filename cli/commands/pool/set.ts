import type { Command } from "commander";
import { collect } from "../../../runtime/repeated-options.ts";
import { describeChange, type SettingChange } from "../../../model/text/setting-changes.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import type { Mesh } from "../../client/client.ts";
import { note, present, withMesh, type Bind, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { printFaults } from "../submit/print-faults.ts";
import { noteOddLetter, readJobFile } from "../submit/read-job-file.ts";

interface SetFlags {
  readonly file?: string;
  readonly set?: readonly string[];
}

/** `gpumesh pool set` */
export function addSetCommand(group: Command, bind: Bind): void {
  const command = group
    .command("set")
    .description("change a pool's limits, defaults, set-up task, health checks, volumes or other settings")
    .argument("<pool>", "the pool's name")
    .option(
      "--set <property=value>",
      "change one setting, and keep the others: limits.time=72h; the value null removes it; may be repeated",
      collect,
    )
    .option(
      "-f, --file <file>",
      "replace all settings by those of a pool file: YAML or JSON; - for stdin. `pool show --file` prints the present one",
    );
  bind<SetFlags>(command, async (cli, options, [pool = ""]) => {
    const { file, set = [] } = options;
    if ((file === undefined) === (set.length === 0))
      throw new CliError(
        "give either --set PROPERTY=VALUE to change one setting, or -f FILE to replace them all",
        EXIT.usage,
      );
    const poolFile = file === undefined ? "" : await readJobFile(cli, file);
    return withMesh(cli, options, async (mesh) => {
      let changes: readonly SettingChange[] | undefined;
      const listeners = {
        onWarning: (warning: string) => note(cli, `warning: ${warning}`),
        onChanges: (all: readonly SettingChange[]) => void (changes = all),
      };
      const faults = await (file === undefined
        ? mesh.editPoolFile(pool, set, listeners)
        : mesh.setPool(pool, poolFile, listeners));
      if (faults.length > 0) return printFaults(cli, { output: options.output }, { faults });
      if (file !== undefined) noteOddLetter(cli, file, poolFile);
      note(cli, describeOutcome(pool, options, changes));
      const pools = await mesh.pools();
      await present(cli, options, pools.find(({ name }) => name === pool) ?? { name: pool }, () => "");
      const concernsNodes = changes?.some(({ path: [name = ""] }) => OF_NODES.has(name)) ?? true;
      if (hasNodes(cli, pool, pools) && concernsNodes)
        note(cli, "To see whether its nodes become ready: gpumesh node list");
      return EXIT.ok;
    });
  });
}

/** The settings that can keep a node from taking jobs. */
const OF_NODES = new Set(["setupTask", "healthChecks", "volumes"]);

function describeOutcome(
  pool: string,
  { file, set = [] }: SetFlags,
  changes: readonly SettingChange[] | undefined,
): string {
  const done = `Pool ${pool} has the new ${file === undefined ? "settings" : "file"}`;
  if (changes === undefined)
    return file === undefined
      ? `${done}.`
      : `${done}. It replaces all earlier settings; the leader did not say which ones were removed.`;
  const lines = [
    changes.length === 0 ? `The settings of pool ${pool} are unchanged.` : `${done}:`,
    ...changes.map((change) => `  ${describeChange(change)}`),
  ];
  for (const path of set.flatMap((pair) => /^([^=]+)=null$/.exec(pair)?.[1] ?? []))
    if (!changes.some((change) => `${change.path.join(".")}.`.startsWith(`${path}.`)))
      lines.push(`warning: it had no setting ${path}. To see its settings: gpumesh pool show ${pool} --file`);
  if (file !== undefined && changes.some(({ after }) => after === undefined))
    lines.push(
      "warning: a pool file replaces all settings. To undo this change:",
      `  gpumesh pool set ${pool} ${changes.map((change) => `--set ${shellWord(writeSetting(change))}`).join(" ")}`,
    );
  return lines.join("\n");
}

/** The `PROPERTY=VALUE` that gives the setting its earlier value. Names that a path cannot hold go into the value. */
function writeSetting({ path, before }: SettingChange): string {
  const odd = path.findIndex((name) => !/^[\w-]+$/.test(name));
  const plain = odd < 0 ? path : path.slice(0, odd);
  const value = path.slice(plain.length).reduceRight((inner, name) => ({ [name]: inner }), before ?? null);
  const isWord = typeof value === "string" && /^(?!(?:null|true|false)$)\d*[a-z/][\w/:.-]*$/.test(value);
  return `${plain.join(".")}=${isWord ? value : JSON.stringify(value)}`;
}

/** Whether the pool has a node. If not, prints a note, because the name may be wrong. */
export function hasNodes(cli: Cli, pool: string, pools: Awaited<ReturnType<Mesh["pools"]>>): boolean {
  if (pools.some(({ name, plan }) => name === pool && plan !== null)) return true;
  const known = pools.filter(({ nodes }) => nodes > 0).map(({ name }) => name);
  if (known.includes(pool)) return true;
  note(cli, `Note: pool ${pool} has no node yet; pools with nodes: ${known.join(", ")}`);
  return false;
}

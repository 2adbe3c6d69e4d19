import { mustTalk } from "../../launch/needs-network.ts";
import {
  callOf,
  innerScript,
  nodesOf,
  parseShell,
  type SyntaxNode,
} from "../../model/command-line/shell-syntax.ts";
import { withoutWrappers } from "../../model/command-line/wrappers.ts";
import { isTable } from "../../model/data/tables.ts";
import type { Fault } from "../../model/fault.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { locatePath } from "../../model/job/locate-path.ts";
import { shellWord } from "../../model/text/shell-word.ts";

const TRUNCATING: ReadonlySet<string> = new Set([">", ">|", "&>", ">&"]);
const FIXED: ReadonlySet<SyntaxNode["type"]> = new Set(["Word", "Literal", "SingleQuoted", "DoubleQuoted"]);

/** For a job that has a shared folder without asking for one. The ranks of a launcher mostly leave their output to one of them. */
export function overwrittenTableFaults(spec: JobSpec): readonly Fault[] {
  const { toolkit } = spec;
  const hasSeveralNodes = (spec.alternatives ?? [spec]).some(({ nodeCount }) => nodeCount > 1);
  if (toolkit.kind !== "everyNode" || mustTalk(spec) || !hasSeveralNodes) return [];
  const [table] = listOverwrittenTables(toolkit.commandLine);
  if (table === undefined) return [];
  return [
    {
      path: "command",
      found: `>${shellWord(table)} on each node of one shared folder, so the nodes would overwrite each other's rows`,
      allowed:
        "a name with $GPUMESH_NODE_INDEX in it, --no-shared for a folder on each node, or --shared if only one node writes that file",
    },
  ];
}

function listOverwrittenTables(text: string): readonly string[] {
  return nodesOf(parseShell(text)).flatMap((node) => {
    const script = innerScript(withoutWrappers(callOf(node)));
    if (script !== undefined) return listOverwrittenTables(script);
    if (node.type !== "Redirect" || node.target === undefined || !TRUNCATING.has(node.operator)) return [];
    const { value } = node.target;
    const isFixed = nodesOf(node.target).every(({ type }) => FIXED.has(type));
    return isFixed && isTable(value) && locatePath(value) === "workingDirectory" ? [value] : [];
  });
}

import { shellWord } from "../../model/text/shell-word.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { readHolding, recoverMember } from "./recover.ts";
import type { Holding } from "./recover.ts";

export interface RecoverOptions {
  readonly data: string;
  readonly yes: boolean;
}

/**
 * `gpumesh mesh recover` shows what this member has on disk, for comparison with other survivors. With `--yes` it makes
 * this member the only voter. Returns the text for the operator. Throws a SetupError or LogError.
 */
export async function recover(options: RecoverOptions, now: () => number): Promise<string> {
  const folder = new DataFolder(options.data);
  if (!options.yes) return describe(await readHolding(folder), folder.path);
  const held = await recoverMember(folder, now);
  return [
    `${held.name} is now the only voter of mesh ${held.meshId}, in recovery epoch ${held.recoveryEpoch + 1}.`,
    ...exclusion(held.others),
    `To start this node: gpumeshd run --data ${shellWord(folder.path)}`,
    "Then join new nodes. With three nodes, the mesh has three voters again: gpumesh mesh voters",
    "",
  ].join("\n");
}

function exclusion(others: readonly string[]): readonly string[] {
  if (others.length === 0) return [];
  const [are, them] = others.length === 1 ? ["is", "it"] : ["are", "them"];
  return [
    `${others.join(", ")} ${are} permanently excluded. Never start ${them} with the old data: delete each data folder, then join under a new name.`,
  ];
}

function describe(held: Holding, path: string): string {
  return [
    `${held.name} (member ${held.number}) of mesh ${held.meshId} holds:`,
    `  last entry   term ${held.lastTerm}, index ${held.lastIndex}`,
    `  committed    index ${held.commit}, as far as this node knows; applied ${held.applied}`,
    `  newest term  ${held.term}; recovery epoch ${held.recoveryEpoch}`,
    `  jobs         ${held.jobs}`,
    `  voters       ${held.voters.join(", ")}`,
    "",
    "Nothing was changed. Run this command on every voter and learner whose data folder still exists.",
    "If a majority of the voters can still be started, start those instead: then nothing is lost.",
    "Otherwise choose the node whose last entry has the highest term. If terms are equal, choose the highest index.",
    "Entries that exist only on the other voters will be lost. Run this on the chosen node only:",
    "",
    `  gpumesh mesh recover --data ${shellWord(path)} --yes`,
    "",
    `Recovery permanently excludes: ${held.others.length === 0 ? "nobody" : held.others.join(", ")}.`,
    "",
  ].join("\n");
}

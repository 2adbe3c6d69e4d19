import { shellWord } from "../../model/text/shell-word.ts";

/** The way to recover for a node that has lost its identity or its votes. It deletes none of the node's files. */
export function rejoinAdvice(dataFolder: string): string {
  const moveAside = `mv -T --backup=numbered ${shellWord(dataFolder)} ${shellWord(`${dataFolder}.damaged`)}`;
  return (
    `To join again, run \`gpumesh node remove NODE --now\` with this node's name, then on this machine \`${moveAside}\` ` +
    "and the line from `gpumesh join-token`. The mesh then loses the files that only this node has, such as the results of its jobs. " +
    `The first command names them, and they stay in the folder \`jobs\` of ${dataFolder}.damaged, or of the scratch folder. ` +
    "If it was the only voter, move the folder and restore a backup with gpumesh mesh restore"
  );
}

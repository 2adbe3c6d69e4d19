import { configOf, nodeCommand, type NodeOptions } from "../../daemon/commands/node-options.ts";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { initMesh } from "../../daemon/setup/init.ts";
import { joinMesh } from "../../daemon/setup/join.ts";

/** Does what `gpumeshd init --no-start` does with these options, in this process. Returns the join token. */
export async function initHere(words: readonly string[]): Promise<string> {
  const { token } = await initMesh({ ...(await parseOptions(words)), now: Date.now });
  if (token === null) throw new Error(`init ${words.join(" ")} found a mesh that exists already`);
  return token;
}

/** Does what `gpumeshd join --no-start` does with these options, in this process. */
export async function joinHere(token: string, words: readonly string[]): Promise<void> {
  await joinMesh({ ...(await parseOptions(words)), token });
}

async function parseOptions(words: readonly string[]) {
  const command = nodeCommand("node").exitOverride().parse(words, { from: "user" });
  const { data, contextDir } = command.opts<NodeOptions>();
  return { folder: new DataFolder(data), contextDir, ...(await configOf(command, null, null)) };
}

import { errorMessage } from "../../../runtime/errors.ts";
import type { Mesh, Node } from "../../client/client.ts";
import { note, type Cli } from "../../cli.ts";

/**
 * Writes the daemons' present addresses into the context, so that clients still find the mesh when the first daemons
 * are gone. If that fails, it prints a note and does not throw, because the command itself has succeeded.
 */
export async function keepAddresses(
  cli: Cli,
  { address }: Pick<Mesh, "address">,
  folder: string,
  nodes: readonly Node[],
): Promise<void> {
  const { addressesOf, updateAddresses } = await import("../../client/client.ts");
  try {
    // After all addresses have changed, the mesh may still know only the old ones.
    await updateAddresses(folder, [address, ...addressesOf(nodes)]);
  } catch (error) {
    const why = errorMessage(error);
    note(cli, `cannot write the mesh's new addresses into ${folder}: ${why}`);
  }
}

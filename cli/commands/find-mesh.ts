import type { Command } from "commander";
import { isIPv6 } from "node:net";
import { parseAddress } from "../../model/text/address.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { keepAddresses } from "./node/keep-addresses.ts";

const DEFAULT_PORT = 7480;

/** `gpumesh mesh find`: the way back when all machines have new addresses. */
export function addFindCommand(group: Command, bind: Bind): void {
  const command = group
    .command("find")
    .description("bring the daemons together again after their machines got new addresses")
    .argument(
      "<address...>",
      `present addresses of the machines, as HOST or HOST:PORT (port ${DEFAULT_PORT})`,
    );
  bind(command, async (cli, options, words) => {
    const addresses = words.map(addressOf);
    const { contextFolder, readContext, updateAddresses } = await import("../client/client.ts");
    const { introduce } = await import("../client/introduce.ts");
    const folder = contextFolder(options.context, cli.environment);
    const context = await readContext(folder);
    const faults = await Promise.all(addresses.map((address) => introduce(address, addresses, context)));
    for (const [index, fault] of faults.entries())
      if (fault !== null) note(cli, `${addresses[index] ?? ""}: ${fault}`);
    const reached = addresses.filter((_, index) => faults[index] === null);
    if (reached.length === 0)
      throw new CliError(
        "no daemon of this mesh answers at these addresses; nothing was changed",
        EXIT.unreachable,
      );
    await updateAddresses(folder, reached, true);
    return withMesh(cli, options, async (mesh) => {
      const [{ leader }, nodes] = await Promise.all([mesh.status(), mesh.nodes()]);
      await keepAddresses(cli, mesh, folder, nodes);
      const lost = nodes.filter(({ state }) => state === "lost").map(({ name }) => name);
      await present(cli, options, { leader, lost }, () =>
        lost.length === 0
          ? `The leader is ${leader}, and no node is lost.\n`
          : `The leader is ${leader}. Still lost: ${lost.join(", ")}. If those nodes are running, give their addresses too.\n`,
      );
      return EXIT.ok;
    });
  });
}

function addressOf(word: string): string {
  const host = isIPv6(word) ? `[${word}]` : word;
  const address = /:\d+$/.test(host) ? host : `${host}:${DEFAULT_PORT}`;
  if (parseAddress(address) === null)
    throw new CliError(`${JSON.stringify(word)} is not an address: give HOST or HOST:PORT`, EXIT.usage);
  return address;
}

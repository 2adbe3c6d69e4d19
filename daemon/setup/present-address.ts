import { networkInterfaces } from "node:os";
import { parseAddress } from "../../model/text/address.ts";
import type { DaemonConfig, DataFolder } from "./data-folder.ts";
import { chooseAddress, ownAddress } from "./own-address.ts";

/**
 * Writes the new address of the daemon's interface into its settings, and returns whether there was one. Another
 * interface does not count: while a cable is out, only a container bridge may be left.
 */
export async function followInterface(
  folder: DataFolder,
  config: DaemonConfig,
  name: string,
): Promise<boolean> {
  const family = config.advertise.startsWith("[") ? "IPv6" : "IPv4";
  const [host] = chooseAddress(
    { [name]: networkInterfaces()[name]?.filter((one) => one.family === family) },
    "",
    "",
  );
  return host !== undefined && (await followAddress(folder, config, undefined, () => host)) !== config;
}

/**
 * The settings with the machine's present address, if nobody has chosen the address and the machine no longer has the one
 * that is stored. The folder then has the new one too, so that every command finds the daemon.
 *
 * Throws a SetupError if it is not clear which address the machine has now.
 */
export async function followAddress(
  folder: DataFolder,
  config: DaemonConfig,
  addresses: readonly string[] = Object.values(networkInterfaces()).flatMap((all) =>
    (all ?? []).map(({ address }) => address),
  ),
  present: () => string = ownAddress,
): Promise<DaemonConfig> {
  const stored = parseAddress(config.advertise);
  if (config.followsAddress !== true || stored === null || addresses.includes(stored.host)) return config;
  const host = present();
  const advertise = `${host.includes(":") ? `[${host}]` : host}:${stored.port}`;
  const next = { ...config, advertise };
  await folder.writeConfig(next);
  return next;
}

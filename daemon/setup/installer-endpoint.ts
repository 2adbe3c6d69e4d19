import { parseAddress } from "../../model/text/address.ts";
import { installedFolder } from "../installer/installed-folder.ts";
import { joinLine, urlOf, type InstallerEndpoint } from "../installer/join-line.ts";
import { portIdentity } from "../installer/port-identity.ts";
import type { DaemonConfig, DataFolder } from "./data-folder.ts";

type Served = Pick<DaemonConfig, "advertise" | "httpPort">;

/**
 * Makes the key of the HTTPS port, if the daemon gets one. Its first start then needs no library for that, which would
 * stay in its memory.
 */
export async function makePortKey(folder: DataFolder, config: Served): Promise<void> {
  if (config.httpPort === undefined) return;
  await portIdentity(folder.http, hostOf(config), Date.now());
}

/** What to type on a further machine, to join with this token. */
export async function adviceToJoin(folder: DataFolder, token: string): Promise<string> {
  const config = folder.readConfig();
  const place = config === null ? null : await installerOf(folder, config);
  return place === null ? `gpumesh join ${token} --advertise THAT-MACHINE` : joinLine(place, token);
}

/** Where the daemon of this folder serves the archive from which this process runs; null if it serves none. */
export async function installerOf(folder: DataFolder, config: Served): Promise<InstallerEndpoint | null> {
  if (config.httpPort === undefined || installedFolder() === null) return null;
  const host = hostOf(config);
  const { pin } = await portIdentity(folder.http, host, Date.now());
  return { url: urlOf(host, config.httpPort), pin };
}

function hostOf({ advertise }: Served): string {
  return parseAddress(advertise)?.host ?? advertise;
}

import { join } from "node:path";
import { LOCAL_PROVIDER } from "../../scheduler/model/pool/provider.ts";
import type { ApiContext } from "../api/api-context.ts";
import type { Providers } from "../cloud/providers.ts";
import { firstBootScript } from "./first-boot.ts";
import type { MachineMaker } from "../leader/machines.ts";
import type { DaemonConfig, DataFolder } from "../setup/data-folder.ts";

/** How this daemon makes machines while it leads. */
export function machineMaker(
  folder: DataFolder,
  config: Pick<DaemonConfig, "machines">,
  { joinToken: tokenOf, installer }: Pick<ApiContext, "joinToken" | "installer">,
): MachineMaker {
  // Most meshes make no machines.
  let providers: Promise<Providers> | null = null;
  const machines = config.machines ?? null;
  const load = async (): Promise<Providers> => {
    const { Providers: Loaded } = await import("../cloud/providers.ts");
    return new Loaded({ folder: join(folder.path, "providers"), machines, program: process.argv[1] ?? "" });
  };
  return {
    async provider(...asked) {
      providers ??= load();
      return (await providers).find(...asked);
    },
    invite(name, token, vm) {
      const joinToken = tokenOf(token);
      const place = installer();
      const userData = place === null ? "" : firstBootScript(place, joinToken, name, vm);
      return { joinToken, userData };
    },
  };
}

/** The providers that need no programs: see `ApiContext`. */
export function ownProviders({ machines }: Pick<DaemonConfig, "machines">): readonly string[] {
  return machines === undefined ? [] : [LOCAL_PROVIDER];
}

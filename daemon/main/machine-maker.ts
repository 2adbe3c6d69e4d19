import { join } from "node:path";
import { LOCAL_PROVIDER, type ProviderCheck, type ProviderSetup } from "../../model/pool/provider.ts";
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

/** Checks the provider as the maker would use it. */
export async function* checkWith(
  maker: MachineMaker,
  setup: ProviderSetup,
  signal: AbortSignal,
): AsyncGenerator<ProviderCheck> {
  const { checkProvider } = await import("../cloud/check-provider.ts");
  const { record, variables } = setup;
  const provider = await maker.provider(record.name, record, variables);
  if (provider === null) throw new Error(`this daemon cannot use provider ${record.name}`);
  yield* checkProvider(provider, setup, signal);
}

/** The providers that need no programs: see `ApiContext`. */
export function ownProviders({ machines }: Pick<DaemonConfig, "machines">): readonly string[] {
  return machines === undefined ? [] : [LOCAL_PROVIDER];
}

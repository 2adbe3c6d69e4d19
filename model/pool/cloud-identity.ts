import { z } from "zod";
import type { Fault } from "../fault.ts";
import { poolId } from "../ids.ts";
import type { Volume } from "../job/volume.ts";
import type { Pools } from "./pool-rules.ts";

export function allowsIdentity(mesh: Pools, pool: string): boolean {
  return mesh?.pools?.[poolId(pool)]?.jobSettings?.cloudIdentity === true;
}

export function identityFault(pool: string): Fault {
  return {
    path: "identity",
    found: "true",
    allowed: `only once an owner has set cloudIdentity: true in the pool file of ${pool}`,
  };
}

/**
 * Why a job of this pool may not reach the storage with the machines' cloud identity; null if it may, or does not ask to.
 * The server gets the identity's token, so it must be the cloud's own, or one that the pool file names.
 */
export function checkIdentityUse(mesh: Pools, pool: string, storage: Volume): Fault | null {
  const { identity, kind, endpoint, user = "" } = storage;
  if (!identity) return null;
  if (!allowsIdentity(mesh, pool)) return identityFault(pool);
  // The account begins the server's URL, so `example.com/` would name another host.
  if (kind === "azureBlob" && !/^[a-z0-9]+$/i.test(user))
    return { path: "user", found: user, allowed: "the name of a storage account: letters and digits" };
  if (endpoint === undefined || isEndpointOfPool(mesh, pool, storage)) return null;
  return {
    path: "endpoint",
    found: endpoint,
    allowed: `with identity, only one that the pool file of ${pool} has with identity, in volumes or defaults.export; for another server, use a secret`,
  };
}

const withIdentity = z.object({
  identity: z.literal(true),
  endpoint: z.string(),
  addressing: z.string().default("path"),
});

/** The addressing style is part of it, because it changes the host. */
function isEndpointOfPool(mesh: Pools, pool: string, { endpoint, addressing = "path" }: Volume): boolean {
  const { volumes = [], rules } = mesh?.pools?.[poolId(pool)] ?? {};
  const named = [...volumes, rules?.defaults["export"]];
  return named
    .flatMap((storage) => withIdentity.safeParse(storage).data ?? [])
    .some((one) => one.endpoint === endpoint && one.addressing === addressing);
}

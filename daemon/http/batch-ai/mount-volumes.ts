import { z } from "zod";
import { folderIn } from "./server-folder.ts";
import type { StateView } from "./resource-id.ts";

const text = z.string("must be a string");
const share = z.looseObject({ credentials: z.looseObject({ accountKey: text.optional() }).optional() });
const server = z.looseObject({ fileServer: z.looseObject({ id: text }), sourceDirectory: text.optional() });

/** What jobs and clusters mount. Only what this API changes is looked at. */
export const mountVolumes = z.looseObject({
  azureFileShares: z.array(share).optional(),
  azureBlobFileSystems: z.array(share).optional(),
  fileServers: z.array(server).optional(),
});
export type MountVolumes = z.infer<typeof mountVolumes>;

/** With the nodes in the place of file servers that this API knows. */
export function onNodes({ resources }: Pick<StateView, "resources">, given: MountVolumes): MountVolumes {
  const { fileServers } = given;
  if (fileServers === undefined) return given;
  const placed = fileServers.map((one) => {
    const { node, path } = resources.get(one.fileServer.id.toLowerCase()) ?? {};
    if (node === undefined || path === undefined) return one;
    const sourceDirectory = folderIn(path, one.sourceDirectory);
    return { ...one, fileServer: { id: `node://${node}` }, sourceDirectory };
  });
  return { ...given, fileServers: placed };
}

/** With the names of secrets in the place of keys. `keep` takes a key and returns the name of its secret. */
export function withoutKeys(given: MountVolumes, keep: (key: string) => string): MountVolumes {
  const { azureFileShares, azureBlobFileSystems } = given;
  const changed = (shares: readonly z.infer<typeof share>[]): z.infer<typeof share>[] =>
    shares.map(({ credentials: { accountKey, ...others } = {}, ...rest }) => {
      if (accountKey === undefined) return { ...rest, credentials: others };
      const reference = {
        sourceVault: { id: "mesh" },
        secretUrl: `https://mesh/secrets/${keep(accountKey)}`,
      };
      return { ...rest, credentials: { accountKeySecretReference: reference } };
    });
  return {
    ...given,
    ...(azureFileShares && { azureFileShares: changed(azureFileShares) }),
    ...(azureBlobFileSystems && { azureBlobFileSystems: changed(azureBlobFileSystems) }),
  };
}

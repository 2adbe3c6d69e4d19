import { X509Certificate } from "node:crypto";
import { loadMesh } from "../../proto/load.ts";
import { unusedCredentials } from "../mesh/tls/channels.ts";
import { createKeyAndRequest, spkiDigestOf } from "../security/ca.ts";
import { readClientContext, writeClientContext } from "../security/credentials-store.ts";
import { askMesh } from "./ask-mesh.ts";
import { contextAddresses, wantsContext } from "./context-location.ts";
import type { DataFolder } from "./data-folder.ts";
import { localAddress } from "./listen-address.ts";
import { channelToDaemon, readOwnDaemon } from "./own-daemon.ts";
import { isContextRevoked } from "./revoked-context.ts";
import { asOwner, type ContextOwner } from "./service/context-owner.ts";

export interface NewCredentials {
  readonly user: string;
  readonly endsAt: Date;
  /** False if the user has credentials of this mesh that are still valid. Then nothing has changed. */
  readonly isNew: boolean;
}

/**
 * Gets a user's credentials from the mesh, through the daemon that runs on this folder. Whoever may read the folder of a
 * daemon may do this.
 *
 * @param user the name under which the mesh knows the user; null for that of the present credentials, or else `otherwise`
 */
export async function newCredentials(
  folder: DataFolder,
  owner: ContextOwner,
  { user, otherwise }: { readonly user: string | null; readonly otherwise: string },
): Promise<NewCredentials> {
  const daemon = await readOwnDaemon(folder);
  const { authorityPem } = daemon.credentials;
  const digest = spkiDigestOf(new X509Certificate(authorityPem));
  const isWanted =
    (await wantsContext(owner.contextDir, digest, authorityPem)) ||
    (await isContextRevoked(owner.contextDir, localAddress(daemon.config)));
  const present = await readClientContext(owner.contextDir);
  if (!isWanted && present.kind === "found")
    return { user: present.identity.name, endsAt: present.notAfter, isNew: false };
  const name = user ?? (present.kind === "found" ? present.identity.name : otherwise);
  const { requestPem, privateKeyPem } = await createKeyAndRequest(name);
  const { address, channel } = channelToDaemon(daemon);
  const certificates = new (loadMesh().UserCertificates)(address, unusedCredentials, {
    channelOverride: channel,
  });
  const request = { name, certificateRequest: requestPem };
  const { certificate, authorities } = await askMesh(address, certificates, "issue", request);
  const context = {
    credentials: { authorityPem: authorities, certificatePem: certificate, privateKeyPem },
    meshId: daemon.config.meshId,
    addresses: contextAddresses([address], folder.readDirectory()),
  };
  if (process.getuid?.() === 0) {
    await asOwner(owner, () => writeClientContext(owner.contextDir, context));
  } else {
    await writeClientContext(owner.contextDir, context);
  }
  return { user: name, endsAt: new X509Certificate(certificate).validToDate, isNew: true };
}

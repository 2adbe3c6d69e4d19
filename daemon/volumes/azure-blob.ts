import { createHmac } from "node:crypto";
import { remoteMountCommand, RCLONE_NEEDS } from "./rclone.ts";
import type { Tool } from "./tool.ts";

/** A mount cannot get a new signature, so this outlasts the longest time limit. It ends with the account key. */
const SIGNED_MS = 11 * 365 * 24 * 3_600_000;

export const azureBlobByRclone: Tool = {
  ...RCLONE_NEEDS,
  mounting: async ({ source, endpoint, user = "", readOnly }, password, place) => {
    // rclone took this option for a part of a host name until version 1.60, and takes it for a URL since then.
    const account =
      endpoint === undefined
        ? { account: user, key: password }
        : { sas_url: `${endpoint}?${accountSignature(user, password, Date.now() + SIGNED_MS)}` };
    return remoteMountCommand({ type: "azureblob", ...account }, source, readOnly, place);
  },
};

/**
 * Signs access to all blobs of the account, as learn.microsoft.com/rest/api/storageservices/create-account-sas has it.
 *
 * @param until Unix ms
 */
export function accountSignature(account: string, key: string, until: number): string {
  const expiry = `${new Date(until).toISOString().slice(0, 19)}Z`;
  const [permissions, service, types, protocol, version] = ["rwdlac", "b", "sco", "https,http", "2019-12-12"];
  const signed = [account, permissions, service, types, "", expiry, "", protocol, version, ""].join("\n");
  const sig = createHmac("sha256", Buffer.from(key, "base64")).update(signed, "utf8").digest("base64");
  const words = { sv: version, ss: service, srt: types, sp: permissions, se: expiry, spr: protocol, sig };
  return new URLSearchParams(words).toString();
}

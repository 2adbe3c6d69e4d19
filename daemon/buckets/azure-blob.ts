import { createHmac } from "node:crypto";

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

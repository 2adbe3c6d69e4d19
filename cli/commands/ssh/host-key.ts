import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ssh2 from "ssh2";
import { CliError, EXIT } from "../../exit-code.ts";

/** The name under which ssh knows the key of all jobs. */
export const HOST_ALIAS = "jobs.gpumesh";

/** The host key in this folder, which is made if it is missing, and the path of a known_hosts file with it. */
export function openHostKey(folder: string): { readonly key: string; readonly knownHosts: string } {
  const [file, knownHosts] = [join(folder, "host_key"), join(folder, "known_hosts")];
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const isNew = !existsSync(file);
  if (isNew) writeFileSync(file, generateHostKey(), { mode: 0o600 });
  const key = readFileSync(file, "utf8");
  const parsed = ssh2.utils.parseKey(key);
  if (parsed instanceof Error)
    throw new CliError(`${file} is damaged: delete it, and try again`, EXIT.failed);
  if (isNew || !existsSync(knownHosts))
    writeFileSync(knownHosts, `${HOST_ALIAS} ${parsed.type} ${parsed.getPublicSSH().toString("base64")}\n`);
  return { key, knownHosts };
}

export function generateHostKey(): string {
  const key = ssh2.utils.generateKeyPairSync("ed25519").private;
  // ssh2 drops a leading zero byte of the public key, and then cannot read its own file (lib/keygen.js).
  return ssh2.utils.parseKey(key) instanceof Error ? generateHostKey() : key;
}

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { hash } from "node:crypto";
import { basename, join } from "node:path";

const root = join(import.meta.dirname, "..");

export type Arch = "x64" | "arm64";

/** As `transfer/digest.ts` loads it. */
export const blake3Package = (arch: string): string => `@napi-rs/blake-hash-linux-${arch}-gnu`;

interface Lock {
  readonly packages: Readonly<Record<string, { readonly version: string; readonly integrity: string }>>;
}

/**
 * The folder of a pinned package for one kind of machines. npm installs only the one for this machine, so
 * another one is fetched into `folder` and compared with package-lock.json.
 */
export function platformPackage(wanted: string, folder: string): string {
  const place = `node_modules/${wanted}`;
  if (existsSync(join(root, place, "package.json"))) return join(root, place);
  const { packages } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")) as Lock;
  const pinned = packages[place];
  if (pinned === undefined) throw new Error(`package-lock.json has no ${place}`);
  const target = join(folder, basename(wanted));
  mkdirSync(target);
  const name = `${wanted}@${pinned.version}`;
  const pack = ["pack", name, "--loglevel=error", "--pack-destination", target];
  const file = join(target, execFileSync("npm", pack, { cwd: folder, encoding: "utf8" }).trim());
  if (`sha512-${hash("sha512", readFileSync(file), "base64")}` !== pinned.integrity)
    throw new Error(`npm gave another ${name} than the one in package-lock.json`);
  execFileSync("tar", ["-xzf", file, "-C", target, "--strip-components=1"]);
  return target;
}

import { execFile } from "node:child_process";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { z } from "zod";
import { files } from "../../guarded-fs/files.ts";
import { ExecutorError } from "../executor.ts";

export type RegistryCredentials =
  | { readonly username: string; readonly password: string }
  | { readonly identitytoken: string }
  | { readonly registrytoken: string };

const word = z.string().nullish();
/** The entry of one registry. `auth` has name and password in one. */
const entrySchema = z.object({
  auth: word,
  username: word,
  password: word,
  identitytoken: word,
  registrytoken: word,
});
/** The part of Docker's config.json that says where the credentials are. */
const configSchema = z.object({
  auths: z.record(z.string(), entrySchema).nullish(),
  credsStore: word,
  credHelpers: z.record(z.string(), word).nullish(),
});
/** What a credential helper answers. */
const answerSchema = z.object({ Username: z.string(), Secret: z.string() });

const HELPER_MS_MAX = 30_000;
const HUB_NAMES: readonly string[] = ["docker.io", "index.docker.io"];
/** The key under which Docker keeps the credentials for its own registry. */
const DOCKER_HUB = "https://index.docker.io/v1/";

/**
 * What `docker login`, or the cloud's credential helper, has for the registry of this image and the daemon's user;
 * undefined if there is nothing. Searched as Docker does: docker/cli, cli/config/configfile/file.go (GetAuthConfig) and
 * cli/config/credentials/file_store.go.
 * @throws ExecutorError `no-container` if Docker's configuration cannot be read.
 */
export async function registryCredentials(image: string): Promise<RegistryCredentials | undefined> {
  const registry = registryOf(image);
  const given = process.env["DOCKER_AUTH_CONFIG"];
  const first = given ? parseConfig(given, "DOCKER_AUTH_CONFIG").auths?.[registry] : undefined;
  if (first !== undefined) return credentialsIn(first);
  const path = join(process.env["DOCKER_CONFIG"] || join(homedir(), ".docker"), "config.json");
  const text = await files.readText(path);
  if (text === null) return undefined;
  const config = parseConfig(text, path);
  // A registry with the helper "" has none, even if there is one for the others.
  const helper = config.credHelpers?.[registry] ?? config.credsStore;
  if (helper) return askHelper(helper, registry);
  const auths = config.auths ?? {};
  const written = Object.keys(auths).find((address) => hostOf(address) === registry);
  const entry = auths[registry] ?? auths[written ?? ""];
  return entry && credentialsIn(entry);
}

function credentialsIn(entry: z.infer<typeof entrySchema>): RegistryCredentials | undefined {
  const { auth, identitytoken, registrytoken } = entry;
  if (identitytoken) return { identitytoken };
  if (registrytoken) return { registrytoken };
  const words = auth
    ? Buffer.from(auth, "base64").toString()
    : `${entry.username ?? ""}:${entry.password ?? ""}`;
  const [username = "", ...password] = words.split(":");
  return username === "" ? undefined : { username, password: password.join(":") };
}

/** `registry.test` for `https://registry.test/v2/`, as users and older programs write an address. */
function hostOf(address: string): string | undefined {
  return address.replace(/^.*?:\/\//, "").split("/", 1)[0];
}

function parseConfig(text: string, from: string): z.infer<typeof configSchema> {
  try {
    return configSchema.parse(JSON.parse(text.trim() || "{}"));
  } catch (error) {
    const reason = `registry credentials cannot be read from ${from}: ${String(error)}`;
    throw new ExecutorError("no-container", reason);
  }
}

/** The registry of an image. As for Docker, only a host has a dot, a port or a capital letter, or is `localhost`. */
function registryOf(image: string): string {
  const [host = "", ...path] = image.split("/");
  const isHost = path.length > 0 && (/[.:A-Z]/.test(host) || host === "localhost");
  return isHost && !HUB_NAMES.includes(host) ? host : DOCKER_HUB;
}

/** A helper that fails has nothing for this registry: it has no other way to say that. */
async function askHelper(name: string, registry: string): Promise<RegistryCredentials | undefined> {
  const asked = promisify(execFile)(`docker-credential-${name}`, ["get"], { timeout: HELPER_MS_MAX });
  asked.child.stdin?.on("error", () => undefined).end(registry);
  const answer = await asked.catch(() => null);
  if (answer === null) return undefined;
  const { Username: username, Secret: secret } = answerSchema.parse(JSON.parse(answer.stdout));
  return username === "<token>" ? { identitytoken: secret } : { username, password: secret };
}

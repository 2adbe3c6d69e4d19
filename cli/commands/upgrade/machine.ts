import { z } from "zod";
import { errorMessage } from "../../../runtime/errors.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import type { Mesh } from "../../client/client.ts";

const INSTALLED = "/opt/gpumesh/current";
/** The exit code of `LOOK` where `install.sh` has set up nothing. */
const NOT_INSTALLED = 99;
const LOOK = `[ -x ${INSTALLED}/bin/gpumeshd ] && exec ${INSTALLED}/bin/gpumeshd service show; uname -m; exit ${NOT_INSTALLED}`;
const OUTPUT_CHARACTERS_MAX = 65_536;
const NODES_AT_ONCE = 16;

const installed = z.object({
  /** Its version and the start of its digest, e.g. `0.3.0-1f2e3d4c5b6a`. */
  build: z.string(),
  arch: z.string(),
  /** Whether the daemon may install programs. */
  isRoot: z.boolean(),
  /** Where others get this build; null if the daemon serves none. */
  installer: z.object({ url: z.string(), pin: z.string() }).nullable(),
});

/** What `gpumeshd service show` says of a machine. */
export type Installed = z.infer<typeof installed>;

export type Look =
  | { readonly kind: "installed"; readonly installed: Installed }
  | { readonly kind: "by hand"; readonly arch: string }
  | { readonly kind: "unknown"; readonly why: string };

/** Finds out what is installed on a node. */
export async function lookAt(mesh: Mesh, node: string): Promise<Look> {
  try {
    const { code, stdout, stderr } = await runOnNode(mesh, node, LOOK);
    if (code === NOT_INSTALLED)
      return { kind: "by hand", arch: stdout.trim() === "aarch64" ? "arm64" : "x64" };
    if (code !== 0) return { kind: "unknown", why: stderr.trim() };
    if (stdout === "")
      return {
        kind: "unknown",
        why: `${INSTALLED} is damaged. Repair it there, from the archive: sudo sh install.sh upgrade`,
      };
    return { kind: "installed", installed: installed.parse(JSON.parse(stdout)) };
  } catch (error) {
    return { kind: "unknown", why: errorMessage(error) };
  }
}

/** Asks several nodes at a time, and returns the answers by node. */
export async function onEachNode<Answer>(
  nodes: readonly string[],
  ask: (node: string) => Promise<Answer>,
): Promise<ReadonlyMap<string, Answer>> {
  const answers = new Map<string, Answer>();
  const waiting = [...nodes];
  const askNext = async (): Promise<void> => {
    for (let name = waiting.pop(); name !== undefined; name = waiting.pop())
      answers.set(name, await ask(name));
  };
  await Promise.all(Array.from({ length: NODES_AT_ONCE }, askNext));
  return answers;
}

/** The digest of all files of the build that a node runs. */
export async function digestOn(mesh: Mesh, node: string): Promise<string> {
  return outputOnNode(mesh, node, `sh ${INSTALLED}/install.sh digest`);
}

/** Where a machine gets a build, and what has to arrive. */
export interface Source {
  readonly node: string;
  readonly installer: { readonly url: string; readonly pin: string };
  readonly digest: string;
}

/** Puts the build of the source in on a node. Throws with what went wrong there. */
export async function install(
  mesh: Mesh,
  node: string,
  { installer, digest }: Omit<Source, "node">,
): Promise<void> {
  const script = `script=$(${fetchLine(installer)}) || exit; GPUMESH_DIGEST=${shellWord(digest)} exec sh -c "$script" install.sh upgrade`;
  await outputOnNode(mesh, node, script);
  // The first command kept the old version alive, because it was started by that. This one removes it.
  await outputOnNode(mesh, node, `${INSTALLED}/bin/gpumeshd service upgrade`);
}

/** Puts the build of an archive in on a node. Throws with what went wrong there. */
export async function installArchive(
  mesh: Mesh,
  node: string,
  archive: AsyncIterable<Uint8Array>,
): Promise<void> {
  const unpack =
    'folder=$(mktemp -d /var/tmp/gpumesh.XXXXXX) && tar -xz --no-same-owner --strip-components=1 -C "$folder" && echo "$folder"';
  const folder = shellWord(await outputOnNode(mesh, node, unpack, archive));
  await outputOnNode(mesh, node, `sh ${folder}/install.sh upgrade; code=$?; rm -rf ${folder}; exit "$code"`);
  await outputOnNode(mesh, node, `${INSTALLED}/bin/gpumeshd service upgrade`);
}

/** What to type on a machine that cannot be upgraded from here. */
export function lineFor(installer: Source["installer"]): string {
  const { url, pin } = installer;
  return `curl -fsSk --pinnedpubkey '${pin}' ${url}/install | sudo sh -s -- upgrade`;
}

function fetchLine({ url, pin }: Source["installer"]): string {
  const place = shellWord(`${url}/install`);
  const key = shellWord(pin);
  return (
    `if command -v curl >/dev/null; then curl -fsSk --pinnedpubkey ${key} ${place}; ` +
    `else wget -qO- --no-check-certificate --pinnedpubkey=${key} ${place}; fi`
  );
}

/** The output of a command line on a node. Throws with what went wrong there. */
async function outputOnNode(
  mesh: Mesh,
  node: string,
  commandLine: string,
  input?: AsyncIterable<Uint8Array>,
): Promise<string> {
  const { code, reason, stdout, stderr } = await runOnNode(mesh, node, commandLine, input);
  if (code === 0) return stdout.trim();
  throw new Error([stderr.trim(), reason].filter(Boolean).join("\n") || `the installer exited with ${code}`);
}

interface Ran {
  readonly code: number;
  readonly reason: string;
  readonly stdout: string;
  readonly stderr: string;
}

async function runOnNode(
  mesh: Mesh,
  node: string,
  commandLine: string,
  input?: AsyncIterable<Uint8Array>,
): Promise<Ran> {
  const output = { stdout: "", stderr: "" };
  const command = mesh.execOnNode(node, {
    commandLine,
    onOutput: (stream, data) => {
      output[stream] = (output[stream] + Buffer.from(data).toString()).slice(-OUTPUT_CHARACTERS_MAX);
      return Promise.resolve();
    },
  });
  const send = async (): Promise<void> => {
    for await (const piece of input ?? []) await command.write(piece);
    command.end();
  };
  const [{ code, reason }] = await Promise.all([command.exit, send()]);
  return { code, reason, ...output };
}

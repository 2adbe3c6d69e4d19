import { posix } from "node:path";
import type { TunnelOutput__Output } from "../../../proto/gen/gpumesh/v1/TunnelOutput.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import { forwardedFor } from "../../api/middleware/forward.ts";
import { RequestFault } from "./fault.ts";
import type { AuthorizedRequest } from "./route.ts";

/** Where Batch AI's file servers had their disks. */
const USUAL = "/mnt/data";
const MAKING_MS_MAX = 20_000;

/** Makes the folder of a new file server on the node, which the jobs of all users may write to. Returns its path. */
export async function makeFolder(
  { context, holder }: Pick<AuthorizedRequest, "context" | "holder">,
  node: string,
  name: string,
): Promise<string> {
  // A daemon without root's rights can only use the home folder of its user.
  const commandLine = `umask 022
for root in ${USUAL} "$HOME/gpumesh-files"; do
  mkdir -p "$root/${name}" 2>/dev/null && chmod 1777 "$root/${name}" && printf %s "$root/${name}" && exit
done
echo "neither ${USUAL} nor $HOME can be written to" >&2; exit 1`;
  const id = crypto.randomUUID().replaceAll("-", "");
  const call = context.peers
    .connection(node)
    ?.peer.tunnel(forwardedFor(holder), { deadline: Date.now() + MAKING_MS_MAX });
  call?.write({ open: { node, command: { id, commandLine } } });
  const said = { stdout: "", stderr: "" };
  try {
    for await (const { data, stderr, exit } of (call ?? []) as AsyncIterable<TunnelOutput__Output>) {
      if (data) said.stdout += data.toString();
      if (stderr) said.stderr += stderr.toString();
      if (exit?.code === 0) return said.stdout;
      if (exit) break;
    }
  } catch (error) {
    said.stderr ||= callErrorOf(error).details;
  } finally {
    call?.end();
  }
  const why = `node ${node} cannot make a folder for the files: ${said.stderr.trim() || "it cannot be reached"}`;
  throw new RequestFault(409, "AllocationFailed", why);
}

/** The folder on the node that a job means by a directory of its file server; by none, the whole server. */
export function folderIn(path: string, directory = ""): string {
  if (`${directory}/`.startsWith(`${path}/`)) return directory;
  return posix.join(
    path,
    `${directory}/`.startsWith(`${USUAL}/`) ? directory.slice(USUAL.length) : directory,
  );
}

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { writeClientContext } from "../../security/credentials-store.ts";
import type { DataFolder } from "../data-folder.ts";
import { readOwnDaemon } from "../own-daemon.ts";

/** The daemons that the client may ask. One is enough. */
const ADDRESSES_MAX = 16;

export interface NodeClientOptions {
  /** The path of `gpumesh`. */
  readonly client: string;
  readonly folder: DataFolder;
  readonly addresses: readonly string[];
  readonly onStderr?: (text: string) => void;
}

/** Runs a command of the CLI with this node's own certificate. */
export async function runAsNode(
  { client, folder, addresses, onStderr }: NodeClientOptions,
  words: readonly string[],
): Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }> {
  const { config, credentials } = await readOwnDaemon(folder);
  const context = mkdtempSync(join(folder.path, "context."));
  try {
    const { meshId } = config;
    await writeClientContext(context, { credentials, meshId, addresses: addresses.slice(0, ADDRESSES_MAX) });
    const child = spawn(client, ["--context", context, ...words], { stdio: ["ignore", "pipe", "pipe"] });
    let stderr = "";
    child.stderr.setEncoding("utf8").on("data", (piece: string) => {
      stderr += piece;
      onStderr?.(piece);
    });
    const [stdout] = await Promise.all([text(child.stdout), once(child, "close")]);
    return { code: child.exitCode, stdout, stderr };
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}

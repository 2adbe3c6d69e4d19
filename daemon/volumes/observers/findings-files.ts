// A session outlasts its daemon, so it leaves its findings in a file beside its socket: findings_JOB_ATTEMPT_SESSION.
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { ifExists } from "../../../runtime/if-exists.ts";
import { overwriteDisposable, readDisposable } from "../../../runtime/node-files.ts";
import type { NodeFindings } from "./findings.ts";

/** The first write takes this space, so that a later one can say that the disk is full. */
const RESERVED_BYTES = 16_384;

export function writeFindings(folder: string, part: string, session: string, findings: NodeFindings): void {
  overwriteDisposable(
    join(folder, namePrefix(part) + session),
    JSON.stringify(findings).padEnd(RESERVED_BYTES),
  );
}

export async function readFindings(folder: string, part: string): Promise<readonly NodeFindings[]> {
  const paths = await listFiles(folder, part);
  return paths.flatMap((path) => readDisposable(path, (text) => JSON.parse(text) as NodeFindings) ?? []);
}

export async function removeFindings(folder: string, part: string): Promise<void> {
  for (const path of await listFiles(folder, part)) await rm(path, { force: true });
}

async function listFiles(folder: string, part: string): Promise<readonly string[]> {
  const names = (await ifExists(readdir(folder))) ?? [];
  return names.filter((name) => name.startsWith(namePrefix(part))).map((name) => join(folder, name));
}

/** `listSessions` takes each name with a dot for a session. */
function namePrefix(part: string): string {
  return `findings_${part.replace(".", "_")}_`;
}

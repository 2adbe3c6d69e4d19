import { readFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { basename, join } from "node:path";
import type { Logger } from "../../runtime/logger.ts";
import { ArchiveSender } from "./archive-sender.ts";
import type { InstallerEndpoint } from "../installer/join-line.ts";

export type Answer = (response: ServerResponse, query: URLSearchParams) => Promise<void> | void;

/**
 * What new machines fetch: the installer, and the archive that this daemon runs from.
 *
 * @param folder the unpacked archive; null if the daemon runs from a checkout or an npm package
 */
export function installerRoutes(
  folder: string | null,
  place: InstallerEndpoint,
  log: Logger,
): ReadonlyMap<string, Answer> {
  if (folder === null) {
    const answer: Answer = (response) =>
      sendLine(
        response,
        404,
        "this daemon runs from a checkout or an npm package, so it has no install archive to serve. Run install.sh from a release archive",
      );
    return new Map([
      ["/install", answer],
      ["/archive", answer],
    ]);
  }
  const archives = new ArchiveSender(folder, log);
  return new Map<string, Answer>([
    [
      "/install",
      async (response) => {
        const read = (name: string): Promise<string> => readFile(join(folder, name), "utf8");
        const [script, build] = await Promise.all([read("install.sh"), read("build")]);
        if (script === "")
          return sendLine(response, 500, "this node's install.sh is empty. Use the line of another node");
        response.writeHead(200, { "content-type": "text/x-shellscript; charset=utf-8" });
        response.end(withHead(script, place, build.trim()));
      },
    ],
    [
      "/archive",
      (response, query) => {
        const arch = query.get("arch") ?? process.arch;
        if (arch === process.arch) return archives.send(response);
        const have = `this machine has ${basename(folder)} for ${process.arch}, not for ${JSON.stringify(arch.slice(0, 20))}`;
        return sendLine(response, 404, `${have}. Run install.sh from the archive for that architecture`);
      },
    ],
  ]);
}

/** Puts the variables after the script's first line, by which the system finds its shell. */
function withHead(script: string, { url, pin }: InstallerEndpoint, build: string): string {
  const [first = "", ...rest] = script.split("\n");
  const variables = { GPUMESH_FROM: url, GPUMESH_PIN: pin, GPUMESH_BUILD: build, GPUMESH_ARCH: process.arch };
  const head = Object.entries(variables).map(([name, value]) => `${name}='${value}'`);
  return [first, ...head, ...rest].join("\n");
}

export function sendLine(response: ServerResponse, code: number, line: string): void {
  response.writeHead(code, { "content-type": "text/plain; charset=utf-8" });
  response.end(`${line}\n`);
}

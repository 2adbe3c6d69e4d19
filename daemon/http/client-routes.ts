import { createReadStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { machine } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { buildWheel, PYTHON_CLIENT, wheelName } from "../../package/wheel.ts";
import type { Answer } from "./installer.ts";
import type { InstallerEndpoint } from "../installer/join-line.ts";

/** With the server name client.gpumesh, the daemon's own port serves these too, so that one forwarded port is enough. */
export const LAPTOP_PATHS = ["/client", "/client.tgz", "/client-node"];

/** The clients for Python and for laptops. @param folder the unpacked archive; null if the daemon has none */
export function clientRoutes(
  folder: string | null,
  { pin }: InstallerEndpoint,
): readonly (readonly [string, Answer])[] {
  const wheel = wheelName();
  const python = [
    route("/gpumesh.py", "text/x-python; charset=utf-8", () => readFile(PYTHON_CLIENT)),
    route("/python/", "text/html", () => `<!DOCTYPE html><a href="${wheel}">${wheel}</a>\n`),
    route(`/python/${wheel}`, "application/zip", buildWheel),
  ];
  if (folder === null) return python;
  const script = new URL("./install-client.sh", import.meta.url);
  return [
    ...python,
    route(
      "/client",
      "text/x-shellscript; charset=utf-8",
      async () =>
        `GPUMESH_PIN='${pin}' GPUMESH_SYSTEM='Linux ${machine()}'\n${await readFile(script, "utf8")}`,
    ),
    ["/client.tgz", sendFile(join(folder, "client.tgz"))],
    ["/client-node", sendFile(join(folder, "bin/node"))],
  ];
}

function sendFile(path: string): Answer {
  return (response) => pipeline(createReadStream(path), response).catch(() => undefined);
}

function route(
  path: string,
  type: string,
  read: () => Promise<Buffer | string> | Buffer | string,
): readonly [string, Answer] {
  return [
    path,
    async (response) => {
      const body = await read();
      response.writeHead(200, { "content-type": type }).end(body);
    },
  ];
}

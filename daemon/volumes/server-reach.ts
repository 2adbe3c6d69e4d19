import * as http from "node:http";
import * as https from "node:https";
import { connect } from "node:net";
import type { Volume } from "../../model/job/volume.ts";
import { smbServerOf } from "./smb.ts";

const CONNECT_MS_MAX = 10_000;
/** Errors of names and addresses that are wrong. What mounts the volume explains them. */
const WRONG = ["ENOTFOUND", "EINVAL"];

interface Server {
  readonly host: string;
  readonly port: number;
}

/**
 * Why the volume's server cannot be reached; null if it can, or if only the program that mounts it can tell. Such
 * programs try for a minute before they say anything.
 */
export async function whyOutOfReach(volume: Volume): Promise<string | null> {
  const server = serverOf(volume);
  return server === null ? null : refusalOf(server);
}

/** Whether the server of an S3 volume calls itself MinIO. A server that does not answer is left to the mount. */
export async function isMinio(volume: Volume): Promise<boolean> {
  const { kind, endpoint = "" } = volume;
  if (kind !== "s3" || !/^https?:/.test(endpoint) || serverOf(volume) === null) return false;
  const { request } = endpoint.startsWith("https:") ? https : http;
  const options = { method: "HEAD", agent: false, signal: AbortSignal.timeout(CONNECT_MS_MAX) };
  return new Promise((resolve) => {
    const asked = request(endpoint, options, (answer) => {
      answer.resume();
      resolve(String(answer.headers["server"]).startsWith("MinIO"));
    });
    asked.on("error", () => resolve(false)).end();
  });
}

function serverOf({ kind, source, endpoint }: Volume): Server | null {
  if (kind === "smb") return smbServerOf(source);
  if (endpoint === undefined || !URL.canParse(endpoint) || usesProxy()) return null;
  const { protocol, hostname, port } = new URL(endpoint);
  return { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port) || (protocol === "https:" ? 443 : 80) };
}

function usesProxy(): boolean {
  return ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"].some((name) => process.env[name]);
}

function refusalOf({ host, port }: Server): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (why: string | null): void => {
      socket.destroy();
      resolve(why);
    };
    const name = `its server ${host}:${port}`;
    socket.setTimeout(CONNECT_MS_MAX, () => end(`${name} does not answer`));
    socket.once("connect", () => end(null));
    socket.once("error", (error: NodeJS.ErrnoException) =>
      end(
        WRONG.includes(error.code ?? "") ? null : `${name} cannot be reached: ${error.code ?? error.message}`,
      ),
    );
  });
}

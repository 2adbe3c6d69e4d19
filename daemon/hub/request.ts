import { lookup } from "node:dns";
import { once } from "node:events";
import http, { type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import https from "node:https";
import { BlockList, isIP, type LookupFunction } from "node:net";
import type { Readable } from "node:stream";
import { errorMessage } from "../../runtime/errors.ts";
import { proxyVariables } from "../../runtime/proxy-variables.ts";

/** A connection that is silent for longer counts as cut. */
const SILENCE_MS_MAX = 30_000;

/** Users choose the hub's address, and the hub its redirects. Neither may lead a daemon to the credentials of its machine. */
const METADATA = new BlockList();
METADATA.addSubnet("169.254.0.0", 16);
METADATA.addSubnet("fe80::", 10, "ipv6");
// Those of AWS and Google over IPv6, of Azure's platform, and of Alibaba.
for (const address of ["fd00:ec2::254", "fd20:ce::254"]) METADATA.addAddress(address, "ipv6");
for (const address of ["168.63.129.16", "100.100.100.200"]) METADATA.addAddress(address);

export function isMetadataAddress(address: string): boolean {
  return isIP(address) !== 0 && METADATA.check(address, isIP(address) === 6 ? "ipv6" : "ipv4");
}

function refuse(host: string): Error {
  return new Error(`${host} is a link-local or metadata address, which gpumesh does not call`);
}

const guardedLookup: LookupFunction = (host, options, callback) =>
  lookup(host, options, (error, found, family) => {
    const addresses = error ? [] : typeof found === "string" ? [found] : found.map(({ address }) => address);
    callback(addresses.some(isMetadataAddress) ? refuse(host) : error, found, family);
  });

const agentOptions = { keepAlive: true, timeout: SILENCE_MS_MAX, proxyEnv: proxyVariables() };
const agents = { http: new http.Agent(agentOptions), https: new https.Agent(agentOptions) };

export interface HubRequest {
  readonly method?: string | undefined;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Readable;
  readonly signal: AbortSignal;
}

/**
 * Sends one request to the hub or its CDN, and follows no redirect. The caller reads or destroys the reply. An error names only the
 * host, because the path of a CDN's link is a credential.
 */
export async function requestHub(url: URL, { body, ...options }: HubRequest): Promise<IncomingMessage> {
  try {
    if (isMetadataAddress(url.hostname.replaceAll(/[[\]]/g, ""))) throw refuse(url.hostname);
    const [{ request }, agent] = url.protocol === "https:" ? [https, agents.https] : [http, agents.http];
    const headers = { "user-agent": "gpumesh", ...options.headers };
    const sent = request(url, { ...options, headers, agent, lookup: guardedLookup });
    sent.on("timeout", () => sent.destroy(new Error(`no answer for ${SILENCE_MS_MAX / 1_000} s`)));
    // Errors after the reply has begun also reach its reader.
    sent.on("error", () => {});
    if (body === undefined) sent.end();
    else body.pipe(sent);
    const [reply] = (await once(sent, "response", { signal: options.signal })) as [IncomingMessage];
    return reply;
  } catch (error) {
    options.signal.throwIfAborted();
    const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
    const why = errorMessage(first).replaceAll(/\/\/.*@/g, "//");
    throw new Error(`cannot reach ${url.host}: ${why}`, { cause: error });
  }
}

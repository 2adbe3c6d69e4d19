import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";

export interface Answer {
  readonly status: number;
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Vm {
  readonly tags?: object;
  readonly properties: Readonly<Record<string, unknown>>;
}

export const CLIENT_SECRET = "s3cr&t=~ of the application";
const MACHINES = "/subscriptions/s1/resourceGroups/rg/providers/Microsoft.Compute/virtualMachines";
const TOKEN = "eyJ0.token";

/**
 * Azure's login service and resource manager on loopback. The answers were written from the examples of
 * Azure/azure-rest-api-specs and from the documentation of asynchronous operations, not recorded from Azure.
 */
export class AzureService {
  /** The file of its certificate. */
  readonly caFile: string;
  /** As they were put, by name. */
  readonly vms = new Map<string, Vm>();
  /** Every request so far: `METHOD /path`. */
  readonly asked: string[] = [];
  /** The answer to each request for a new machine, while it is set. */
  refusal: Answer | null = null;
  /** The error with which each accepted request for a machine ends, while it is set. */
  failure: { readonly code: string; readonly message: string } | null = null;
  readonly #server: Server;

  private constructor(folder: string) {
    const file = join(folder, "azure.pem");
    const kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=azure"];
    const files = ["-keyout", `${file}.key`, "-out", file];
    execFileSync("openssl", ["req", "-x509", ...kind, "-addext", "subjectAltName=IP:127.0.0.1", ...files], {
      stdio: "ignore",
    });
    this.caFile = file;
    this.#server = createServer(
      { cert: readFileSync(file), key: readFileSync(`${file}.key`) },
      (request, response) => {
        void text(request).then((sent) => {
          const { status, body, headers } = this.#answer(request, sent);
          response.writeHead(status, { "content-type": "application/json", ...headers });
          response.end(body === undefined ? "" : JSON.stringify(body));
        });
      },
    );
  }

  static async start(folder: string): Promise<AzureService> {
    const service = new AzureService(folder);
    await once(service.#server.listen(0, "127.0.0.1"), "listening");
    return service;
  }

  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #answer({ method, url = "", headers }: IncomingMessage, sent: string): Answer {
    const { pathname: path, searchParams } = new URL(url, this.url);
    this.asked.push(`${method} ${path}`);
    if (path === "/t1/oauth2/v2.0/token") return this.#token(new URLSearchParams(sent));
    if (headers.authorization !== `Bearer ${TOKEN}`) return fault(401, "AuthenticationFailed", "no token");
    if (path === "/operation")
      return {
        status: 200,
        body: this.failure ? { status: "Failed", error: this.failure } : { status: "Succeeded" },
      };
    if (path === MACHINES) return this.#page(Number(searchParams.get("$skiptoken")));
    const name = path.slice(MACHINES.length + 1);
    const accepted = { "azure-asyncoperation": `${this.url}/operation`, "retry-after": "0" };
    if (method === "PUT") {
      if (this.refusal !== null) return this.refusal;
      const { properties, ...vm } = JSON.parse(sent) as Vm;
      const provisioningState = this.failure === null ? "Succeeded" : "Failed";
      this.vms.set(name, { ...vm, properties: { ...properties, provisioningState } });
      return {
        status: 201,
        headers: accepted,
        body: { name, properties: { provisioningState: "Creating" } },
      };
    }
    if (method === "DELETE")
      return this.vms.delete(name) ? { status: 202, headers: accepted } : { status: 204 };
    const vm = this.vms.get(name);
    return vm
      ? { status: 200, body: { name, ...vm } }
      : fault(404, "ResourceNotFound", `${name} was not found.`);
  }

  #token(form: URLSearchParams): Answer {
    const expected = {
      grant_type: "client_credentials",
      client_id: "c1",
      client_secret: CLIENT_SECRET,
      scope: `${this.url}/.default`,
    };
    if (Object.entries(expected).every(([name, value]) => form.get(name) === value))
      return { status: 200, body: { token_type: "Bearer", expires_in: 3_599, access_token: TOKEN } };
    const said = "AADSTS7000215: Invalid client secret provided.\r\nTrace ID: 1";
    return { status: 401, body: { error: "invalid_client", error_description: said } };
  }

  /** One machine on each page, so that every list has to follow the links. */
  #page(at: number): Answer {
    const value = [...this.vms].slice(at, at + 1).map(([name, vm]) => ({ name, ...vm }));
    const next = `${this.url}${MACHINES}?$skiptoken=${at + 1}`;
    return { status: 200, body: { value, ...(at + 1 < this.vms.size && { nextLink: next }) } };
  }
}

export function fault(status: number, code: string, message: string): Answer {
  return { status, body: { error: { code, message } } };
}

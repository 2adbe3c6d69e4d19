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

interface Operation {
  readonly startedAt: number;
  readonly error: AzureService["failure"];
  polls: number;
}

export const SUBNET =
  "/subscriptions/s1/resourceGroups/rg/providers/Microsoft.Network/virtualNetworks/v/subnets/default";
export const CLIENT_SECRET = "s3cr&t=~ of the application";
const MACHINES = "/subscriptions/s1/resourceGroups/rg/providers/Microsoft.Compute/virtualMachines";
const OPERATIONS = "/subscriptions/s1/providers/Microsoft.Compute/locations/westeurope/operations";
export const TOKEN = "eyJ0.token";

/**
 * The delays (s) of a real creation on 7 June 2022: Azure/azure-sdk-for-js at 09d9d92,
 * sdk/compute/arm-compute/recordings/node/compute_test/recording_virtualmachines_create_test.json.
 */
export const RECORDED_DELAYS = { retryAfterPut: 10, retryAfterPoll: 50, creation: 62 };

/**
 * Azure's login service and resource manager on loopback. A creation follows the shapes of that recording. Failures,
 * lists and logins follow the examples of Azure/azure-rest-api-specs and the documentation.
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
  delays = { retryAfterPut: 0, retryAfterPoll: 0, creation: 0 };
  /** The latest of each machine. */
  readonly #operations = new Map<string, Operation>();
  readonly #server: Server;

  private constructor(folder: string) {
    const file = join(folder, "azure.pem");
    const kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=azure"];
    const files = ["-keyout", `${file}.key`, "-out", file];
    execFileSync(
      "openssl",
      ["req", "-x509", ...kind, "-addext", "subjectAltName=IP:127.0.0.1,IP:127.0.0.2", ...files],
      {
        stdio: "ignore",
      },
    );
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

  /** The options of `provider azure` that lead here. */
  get settings(): Readonly<Record<string, string>> {
    return {
      subnet: SUBNET,
      location: "westeurope",
      tenant: "t1",
      client: "c1",
      endpoint: this.url,
      authority: this.url,
    };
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
    if (path === MACHINES) return this.#page(Number(searchParams.get("$skiptoken")));
    if (path.startsWith(OPERATIONS)) return this.#poll(path.slice(OPERATIONS.length + 1));
    const [name = "", part] = path.slice(MACHINES.length + 1).split("/");
    if (method === "PUT") return this.refusal ?? this.#create(name, JSON.parse(sent) as Vm);
    if (method === "DELETE")
      return this.vms.delete(name) ? { status: 202, headers: this.#begin(name) } : { status: 204 };
    if (!this.vms.has(name)) return fault(404, "ResourceNotFound", `${name} was not found.`);
    return { status: 200, body: part === "instanceView" ? this.#instanceView(name) : this.#describe(name) };
  }

  #create(name: string, vm: Vm): Answer {
    this.vms.set(name, vm);
    return { status: 201, headers: this.#begin(name), body: this.#describe(name, "InProgress") };
  }

  /** Begins an operation on this machine, and returns the headers that point to it. */
  #begin(name: string): Readonly<Record<string, string>> {
    this.#operations.set(name, { startedAt: Date.now(), error: this.failure, polls: 0 });
    return {
      "azure-asyncoperation": `${this.url}${OPERATIONS}/${name}`,
      "retry-after": String(this.delays.retryAfterPut),
    };
  }

  #status(name: string): "InProgress" | "Succeeded" | "Failed" {
    const { startedAt = 0, error = null } = this.#operations.get(name) ?? {};
    if (Date.now() < startedAt + this.delays.creation * 1_000) return "InProgress";
    return error === null ? "Succeeded" : "Failed";
  }

  #poll(name: string): Answer {
    const operation = this.#operations.get(name);
    if (operation === undefined) return fault(404, "NotFound", "no such operation");
    operation.polls += 1;
    const status = this.#status(name);
    const startTime = new Date(operation.startedAt).toISOString();
    return {
      status: 200,
      headers: operation.polls === 1 ? { "retry-after": String(this.delays.retryAfterPoll) } : {},
      body: { name, startTime, status, ...(status === "Failed" && { error: operation.error }) },
    };
  }

  #describe(name: string, status = this.#status(name)): object {
    const vm = this.vms.get(name);
    const properties = {
      ...vm?.properties,
      provisioningState: status === "InProgress" ? "Creating" : status,
    };
    return { name, id: `${MACHINES}/${name}`, type: "Microsoft.Compute/virtualMachines", ...vm, properties };
  }

  #instanceView(name: string): object {
    const error = this.#operations.get(name)?.error;
    return {
      statuses: error ? [{ ...error, code: `ProvisioningState/failed/${error.code}`, level: "Error" }] : [],
    };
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
    const value = [...this.vms].slice(at, at + 1).map(([name]) => this.#describe(name));
    const next = `${this.url}${MACHINES}?$skiptoken=${at + 1}`;
    return { status: 200, body: { value, ...(at + 1 < this.vms.size && { nextLink: next }) } };
  }
}

export function fault(status: number, code: string, message: string): Answer {
  return { status, body: { error: { code, message } } };
}

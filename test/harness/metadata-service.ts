import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";

export type CloudName = "azure" | "aws" | "gcp";
interface Answer {
  readonly status?: number;
  readonly text: string;
}

/** The name that Azure gives to the machine; not the name of its node. */
export const AZURE_NAME = "gpus_4";

const HEADERS = {
  azure: ["metadata", "true"],
  aws: ["x-aws-ec2-metadata-token", "token"],
  gcp: ["metadata-flavor", "Google"],
} as const satisfies Record<CloudName, readonly string[]>;

const PATHS = {
  azure: "/metadata/scheduledevents?api-version=2020-07-01",
  aws: "/latest/meta-data/spot/instance-action",
  gcp: "/computeMetadata/v1/instance/preempted",
} as const satisfies Record<CloudName, string>;

/** What the services say while nothing lies ahead. AWS has no such pages then. */
const QUIET: Readonly<Record<string, string>> = {
  [PATHS.azure]: '{"DocumentIncarnation": 6, "Events": []}',
  "/metadata/instance/compute/name?api-version=2021-02-01&format=text": AZURE_NAME,
  "/latest/meta-data/events/maintenance/scheduled": "[]",
  [PATHS.gcp]: "FALSE",
  "/computeMetadata/v1/instance/maintenance-event": "NONE",
  "/computeMetadata/v1/instance/upcoming-maintenance?alt=json": "{}",
};

/** The metadata service of one machine in a cloud, by default on loopback. */
export class MetadataService {
  readonly #server: Server;
  readonly #cloud: CloudName;
  readonly #answers = new Map<string, Answer>();
  /** Every question so far: `GET /path`. */
  readonly asked: string[] = [];
  /** While it is set, the service takes questions and answers none of them. */
  hangs = false;

  private constructor(cloud: CloudName) {
    this.#cloud = cloud;
    this.#server = createServer((request, response) => {
      this.asked.push(`${request.method} ${request.url}`);
      if (this.hangs) return;
      const { status = 200, text } = this.#answer(request);
      response.writeHead(status).end(text);
    });
  }

  static async start(cloud: CloudName, host = "127.0.0.1"): Promise<MetadataService> {
    const service = new MetadataService(cloud);
    await new Promise<void>((done) => service.#server.listen(0, host, done));
    return service;
  }

  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `http://${address}:${port}`;
  }

  /** Says that the machine is taken away at this time; null calls it off. */
  announce(endsAt: Date | null): void {
    const time = endsAt?.toISOString().replace(/\.\d+Z$/, "Z");
    const texts = {
      azure: () => azureEvents({ EventType: "Preempt", NotBefore: endsAt?.toUTCString() }),
      aws: () => JSON.stringify({ action: "terminate", time }),
      gcp: () => "TRUE",
    };
    this.says(PATHS[this.#cloud], endsAt === null ? null : { text: texts[this.#cloud]() });
  }

  /** Answers so at this path; null for as before. */
  says(path: string, answer: Answer | null): void {
    if (answer === null) this.#answers.delete(path);
    else this.#answers.set(path, answer);
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #answer({ method, url = "", headers: given }: IncomingMessage): Answer {
    if (method === "PUT" && url === "/latest/api/token") return { text: "token" };
    const [header, value] = HEADERS[this.#cloud];
    if (given[header] !== value) return { status: this.#cloud === "aws" ? 401 : 400, text: "" };
    const text = QUIET[url];
    return this.#answers.get(url) ?? (text === undefined ? { status: 404, text: "" } : { text });
  }
}

export function azureEvents(event: Readonly<Record<string, unknown>>): string {
  const usual = { EventId: "0E5B0A6C", EventStatus: "Scheduled", ResourceType: "VirtualMachine" };
  return JSON.stringify({
    DocumentIncarnation: 7,
    Events: [{ ...usual, Resources: [AZURE_NAME], ...event }],
  });
}

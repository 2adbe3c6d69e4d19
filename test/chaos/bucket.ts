import { createRequire } from "node:module";
import type { Job } from "../../cli/client/client.ts";
import { storageServers } from "../machine.ts";

const PORT = 9_000;
/** s3rver's only account has this as its key and its secret. */
const KEY = "S3RVER";

/** An S3 server beside the hosts, to which jobs export. */
export class Bucket {
  readonly #address: string;
  readonly #endpoint: string;

  constructor(address: string) {
    this.#address = address;
    this.#endpoint = `http://${address}:${PORT}`;
  }

  /** Those of a job file that exports here. */
  get properties(): object {
    return {
      export: { url: "s3://models", endpoint: this.#endpoint, user: KEY, secret: "KEY" },
      secrets: { KEY },
    };
  }

  async open(directory: string): Promise<void> {
    const Server = createRequire(`${storageServers}/`)("s3rver") as new (options: object) => {
      run(): Promise<unknown>;
    };
    await new Server({
      address: this.#address,
      port: PORT,
      directory,
      silent: true,
      configureBuckets: [{ name: "models" }],
    }).run();
  }

  /** Throws unless the job's results are complete in the bucket, and a checkpoint too if it has saved. */
  async readResult({ export: status }: Job, hasSaved: boolean): Promise<string> {
    const read = async (path: string): Promise<string> => {
      const reply = await fetch(`${status?.url.replace("s3:/", this.#endpoint)}/${path}`);
      if (!reply.ok) throw new Error(`the bucket lacks ${path}: ${JSON.stringify(status)}`);
      return reply.text();
    };
    if (hasSaved) await read(`${status?.checkpoint}.complete`);
    await read(`${status?.results}.complete`);
    return read(`${status?.results}/result`);
  }
}

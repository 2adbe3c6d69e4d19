import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { BatchAIManagementClient } from "@azure/arm-batchai";
import { TokenCredentials } from "@azure/ms-rest-js";
import { cliProgram, daemonProgram } from "../../package/programs.fixture.ts";
import { untilOrThrow } from "./test-daemon.ts";

const WAIT_MS_MAX = 90_000;

/** A development mesh, called by Microsoft's own client for Batch AI as it comes from npm. */
export class BatchAiMesh {
  readonly client: BatchAIManagementClient;
  readonly #dir: string;
  readonly #agent: https.Agent;

  private constructor(dir: string, made: string) {
    const { url, token, caFile } = JSON.parse(made) as Record<"url" | "token" | "caFile", string>;
    this.#dir = dir;
    this.#agent = new https.Agent({ ca: readFileSync(caFile) });
    this.client = new BatchAIManagementClient(new TokenCredentials(token), "any", {
      baseUri: url,
      agentSettings: { http: new http.Agent(), https: this.#agent },
    });
  }

  static async start(): Promise<BatchAiMesh> {
    const dir = mkdtempSync(join(tmpdir(), "gm-"));
    await type(dir, daemonProgram, "up", "--dev", "3", "--slots", "1", "--data", dir);
    const words = ["--output", "json", "api-token", "create", "tester", "--role", "owner"];
    return new BatchAiMesh(dir, await type(dir, cliProgram, ...words));
  }

  async stop(): Promise<void> {
    await type(this.#dir, daemonProgram, "up", "--stop", "--data", this.#dir);
    rmSync(this.#dir, { recursive: true, force: true, maxRetries: 10 });
  }

  /** Submits a job file on the command line. Returns what that prints. */
  submit(jobFile: string): Promise<string> {
    const path = join(this.#dir, "job.json");
    writeFileSync(path, jobFile);
    return type(this.#dir, cliProgram, "job", "submit", path);
  }

  until(condition: () => Promise<boolean>, what: string): Promise<void> {
    return untilOrThrow(condition, WAIT_MS_MAX, () => what);
  }

  /** Gets a file as anybody can who has the link. */
  download(url: string, headers: Readonly<Record<string, string>> = {}): Promise<string> {
    return new Promise((resolve, reject) => {
      https
        .get(url, { agent: this.#agent, headers }, (response) => void text(response).then(resolve, reject))
        .on("error", reject);
    });
  }
}

async function type(dir: string, program: string, ...words: readonly string[]): Promise<string> {
  const env = { ...process.env, GPUMESH_CONTEXT: join(dir, "context") };
  const run = promisify(execFile);
  return (await run(process.execPath, [program, ...words], { env })).stdout;
}

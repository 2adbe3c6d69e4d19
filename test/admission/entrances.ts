import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { handleUnaryCall } from "@grpc/grpc-js";
import { assert, vi } from "vitest";
import { TestBench } from "../../cli/cli.fixture.ts";
import { connectMesh, type Mesh } from "../../cli/client/client.ts";
import {
  caller,
  contextOf,
  jobRequest,
  MESH_ID,
  NOW,
  propose,
  SECRET,
  storeOfMesh,
} from "../../daemon/api/api.fixture.ts";
import { leaderCalls, type Handler } from "../../daemon/api/leader-calls.ts";
import { callErrorOf } from "../../daemon/mesh/call-error.ts";
import { createAuthority } from "../../daemon/security/ca.ts";
import { hashSecret } from "../../daemon/security/join-token.ts";
import { MemoryStore } from "../../daemon/state-store/testing/memory-store.ts";
import { leaderCallNames, methodName, type LeaderCallName } from "../../proto/api-calls.ts";
import wire from "../../proto/gen/wire.json" with { type: "json" };
import { fromJson, toJson } from "../../proto/json.ts";
import { describeFault } from "../../model/fault.ts";
import { FORMAT } from "../../model/format.ts";
import { jobId } from "../../model/ids.ts";
import { EXPORT_KIND } from "../../model/job/export.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { testFacts } from "../../state/testing/cluster.fixture.ts";
import { repositoryRoot } from "../machine.ts";
import { CONTENT, Scene } from "./scene.ts";

/** The job that the mesh has stored, or the refusal. */
export type Outcome = JobSpec | string;

/** Evaluates each line of stdin. The client's calls travel over stdout and stdin too. */
const PYTHON = `
import json, sys
from datetime import datetime, timedelta
import gpumesh

def call(method, **request):
    print(json.dumps({"method": method, "request": request}))
    return json.loads(input())

sys.prefix = sys.base_prefix = "/no/environment"
mesh = gpumesh.Mesh("https://127.0.0.1", "", "")
mesh.call = call
for line in sys.stdin:
    try:
        eval(line)
        print("{}")
    except gpumesh.GpumeshError as error:
        print(json.dumps({"refusal": str(error)}))
`;

const authority = await createAuthority(MESH_ID);
const calls = leaderCalls(
  () => [],
  () => null,
  { all: () => [] },
);

/** The CLI and both clients before a leader in memory. Its mesh has what `FORMS` refers to. */
export class Entrances {
  readonly bench = new TestBench();
  /** The nodes have the caller's folder. */
  sharesFolder = false;
  #store = new MemoryStore();
  #nextJob = jobId(1);
  #address = "";
  #client: Mesh | null = null;
  readonly #python = spawn("python3", ["-Bu", "-Wignore", "-c", PYTHON], {
    cwd: join(repositoryRoot, "clients/python"),
    env: { ...process.env, TZ: "UTC" },
    stdio: ["pipe", "pipe", "inherit"],
  });
  readonly #lines = createInterface(this.#python.stdout)[Symbol.asyncIterator]();

  async begin(): Promise<void> {
    await this.bench.begin();
    vi.spyOn(process, "cwd").mockReturnValue(this.bench.folder);
    // The CLI uploads no home folder.
    vi.stubEnv("HOME", this.bench.folder);
    vi.stubEnv("TZ", "UTC");
    this.#address = await this.bench.serve({
      ...Object.fromEntries(leaderCallNames.map((name) => [name, this.#serve(name)])),
      FindFolder: ({ request }, reply) => reply(null, { lacking: this.sharesFolder ? [] : request.nodes }),
    });
    await this.#fillMesh();
    this.#client = await connectMesh({ context: this.bench.folder });
  }

  async end(): Promise<void> {
    this.#client?.close();
    this.#python.stdin.end();
    if (this.#python.exitCode === null) await once(this.#python, "exit");
    await this.bench.end();
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  }

  async javaScript(file: object): Promise<Outcome> {
    assert(this.#client);
    await this.#cancelPrevious();
    const submitted = await this.#client.submit(JSON.stringify(file));
    return submitted.kind === "faults" ? submitted.faults.map(describeFault).join("\n") : this.#readNewest();
  }

  async cli(words: readonly string[], stdin = ""): Promise<Outcome> {
    await this.#cancelPrevious();
    return this.#type(words, stdin);
  }

  async update(file: object, options: readonly string[]): Promise<Outcome> {
    await this.javaScript(file);
    return this.#type(["job", "update", String(this.#nextJob), ...options], "");
  }

  async python(expression: string): Promise<Outcome> {
    await this.#cancelPrevious();
    this.#python.stdin.write(`${expression}\n`);
    for (;;) {
      const line = await this.#lines.next();
      assert(!line.done, "Python has ended");
      const { method, request, refusal } = JSON.parse(line.value) as {
        method?: LeaderCallName;
        request?: object;
        refusal?: string;
      };
      if (method === undefined) return refusal ?? this.#readNewest();
      const { requestType, responseType } = wire.services.Api.methods[method];
      const reply = await this.#call(method, fromJson(requestType, request));
      this.#python.stdin.write(`${JSON.stringify(toJson(responseType, reply))}\n`);
    }
  }

  async #type(words: readonly string[], stdin: string): Promise<Outcome> {
    const { exitCode, stdout, stderr } = await this.bench.run(words, stdin);
    return exitCode === 0 ? this.#readNewest() : stdout + stderr;
  }

  #serve(name: LeaderCallName): handleUnaryCall<object, object> {
    return ({ request }, reply) =>
      void this.#call(name, request).then(
        (answer) => reply(null, answer),
        (error: unknown) => reply(callErrorOf(error)),
      );
  }

  #call(name: LeaderCallName, request: object): Promise<object> {
    return (calls[methodName(name)] as Handler)(contextOf(this.#store), request, caller("ada"));
  }

  /** Without the `cd` by which `run` tries the caller's folder for a job that names no other. */
  async #readNewest(): Promise<JobSpec> {
    const view = this.#store.view();
    const job = view.job(this.#nextJob);
    const array = view.array(this.#nextJob);
    const whole = job ? await this.#store.wholeJob(job) : array;
    assert(whole);
    // Only the CLI knows the caller's folder, and with it the chain.
    const { copied: _, copiedFrom: __, follows: ___, mergesInputs: ____, ...spec } = whole.spec;
    // The mesh keeps these two beside the spec.
    const text = JSON.stringify({ ...spec, hold: job?.held && true, member: array?.indexes });
    const triesFolder = whole.spec.workingDirectory === null;
    return JSON.parse(triesFolder ? text.replaceAll(/cd \S+ 2>\/dev\/null; /g, "") : text) as JobSpec;
  }

  /** Only one job at a time may continue a run. */
  async #cancelPrevious(): Promise<void> {
    const view = this.#store.view();
    if (view.newestJob < this.#nextJob) return;
    await this.#client?.cancel(this.#nextJob);
    this.#nextJob = jobId(view.newestJob + 1);
  }

  async #fillMesh(): Promise<void> {
    const store = await storeOfMesh(authority);
    this.#store = store;
    for (const [name, pool] of Object.entries({ one: "default", two: "default", three: "other" })) {
      const facts = {
        ...testFacts(name, {
          pool,
          gpus: 2,
          labels: ["rack=1"],
          format: FORMAT,
          volumes: [{ kind: EXPORT_KIND }, { kind: "nfs" }, { kind: "node" }],
        }),
        address: this.#address,
      };
      if (name !== "one")
        await propose(store, {
          kind: "admitNode",
          requestId: name,
          at: NOW,
          node: facts.id,
          tokenId: "t1",
          secretHash: hashSecret(SECRET),
        });
      await propose(store, { kind: "registerNode", at: NOW, facts });
    }
    const scene = new Scene(
      store,
      { title: "owner", kind: "admin", name: "ada", rights: "operator" },
      { job: {} },
    );
    await scene.end(await scene.storeJob({ name: "first", command: "train", checkpoint: "out" }));
    await scene.storeJob({ name: "second", command: "train" });
    await this.#call("SubmitJob", jobRequest("the-array", "{command: train, array: 0-1}"));
    await this.#call(
      "SetSecret",
      fromJson("SetSecretRequest", { requestId: "the-secret", name: "STORED", value: "hush" }),
    );
    await scene.commit({ kind: "setDataSet", name: "set", content: { ...CONTENT, files: 1 } });
    this.#nextJob = jobId(store.view().newestJob + 1);
  }
}

// Needs: root
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join, relative } from "node:path";
import { text } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh } from "../../../cli/client/client.ts";
import { freePort } from "../../../daemon/agent/testing/agent.fixture.ts";
import { declarationOf, type CallName } from "../../../proto/api-calls.ts";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { ALL_CALLS, openCaller, readOverHttps, takesAny, type Caller } from "./caller.ts";
import { contextOf } from "./job-access-suite.ts";
import { PLANTER, Shell, WAYS_INTO_JOBS } from "./planted-secrets.ts";

const READS = ALL_CALLS.filter((name) => declarationOf(name).role === "reader" || /^(List|Get)/.test(name));
const HTTPS = "over HTTPS";
const UPLOADED = "an uploaded .env";
const SERVED = "a job's port";
/** These ways write the value into a job file of the uploaded folder, which an operator may check out. */
const IN_UPLOADED_JOB_FILE = ["a job file's secret", "a job preparation"];
/** Stored secrets that no contributor's job may get, by name. */
const NOT_FOR_OTHERS = { cloud: "a provider's secret", theirs: "another workspace's secret" };

let mesh: TestMesh;
let port: number;
/** Lists the files that others then ask for by name. */
let planter: Caller;
/** The value that each way has planted. */
const planted = new Map<string, string>();
const refusals: string[] = [];
const notifications: string[] = [];
const webhook = createServer((request, response) => {
  void text(request).then((body) => {
    notifications.push(body);
    response.end();
  });
});

beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 4, beforeStart: makeInstalledLike });
  const roles = { [PLANTER]: "contributor", rita: "reader", bob: "contributor", olga: "operator" } as const;
  for (const [user, role] of Object.entries(roles)) {
    const { token } = await mesh.client.setPerson(user, { role, login: true });
    await new Shell(mesh, user).type(`gpumesh login ${token}`);
  }
  planter = await openAs(PLANTER);
  await plantOutsideJobs();
  await plantInJobs();
}, 15 * HANG_MS);
afterAll(() => {
  webhook.close();
  planter?.close();
  return mesh?.stop();
});

function plant(way: string): string {
  const value = randomBytes(12).toString("hex");
  planted.set(way, value);
  return value;
}

async function plantOutsideJobs(): Promise<void> {
  const { client } = mesh;
  await once(webhook.listen(0, "127.0.0.1"), "listening");
  const place = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/${plant("a webhook's URL")}`;
  await client.subscribe("ops", { on: ["job"], way: "webhook", place });
  await client.setSecret("theirs", plant(NOT_FOR_OTHERS.theirs), { workspace: "other" });
  await client.setSecret("cloud", plant(NOT_FOR_OTHERS.cloud));
  const program = "#!/bin/sh\n";
  await client.setProvider("none", {
    create: program,
    delete: program,
    list: program,
    secrets: { KEY: "cloud" },
  });
}

async function plantInJobs(): Promise<void> {
  for (const [way, enter] of Object.entries(WAYS_INTO_JOBS)) {
    const value = plant(way);
    await enter({ value, mesh, shell: new Shell(mesh, PLANTER) }).catch((error: unknown) => {
      refusals.push(`${way}: ${String(error)}`);
    });
  }
  await new Shell(mesh, PLANTER)
    .write(".env", `HF_TOKEN=${plant(UPLOADED)}\n`)
    .write("job.sbatch", "#!/bin/bash\necho done >result.txt\n")
    .type("gpumesh slurm sbatch --upload job.sbatch");
  await untilJobsHaveEnded(0);

  port = await freePort();
  const serve = `net.createServer((s) => s.end(process.env.VALUE)).listen(${port}, () => console.log("ready"))`;
  const server = await new Shell(mesh, PLANTER)
    .write("serve.js", `const net = require("net"); ${serve}`)
    .type(`VALUE=${plant(SERVED)} gpumesh run -d --gpus 0 --upload --secret VALUE -- gpumesh-node serve.js`);
  await mesh.inState(Number(server), "running");
  await mesh.until(async () => (await mesh.log(Number(server))).includes("ready"), "the job's server");
}

async function untilJobsHaveEnded(exceptCount: number): Promise<void> {
  const isOpen = ({ state }: { readonly state: string }): boolean =>
    !["succeeded", "failed", "cancelled"].includes(state);
  await mesh.until(
    async () => (await mesh.client.jobs()).jobs.filter(isOpen).length <= exceptCount,
    "the jobs to end",
  );
}

/** The ways whose values are in these texts, each with the start of the first such text. */
function findPlanted(texts: readonly string[], except: readonly string[] = []): Record<string, string> {
  const found = [...planted]
    .filter(([way]) => !except.includes(way))
    .map(([way, value]) => [way, texts.find((one) => one.includes(value))?.slice(0, 80)] as const);
  return Object.fromEntries(found.filter((entry): entry is [string, string] => entry[1] !== undefined));
}

async function openAs(user: string): Promise<Caller> {
  const context = contextOf(mesh, user);
  const client = await connectMesh({ context });
  const token = await client
    .createApiToken(randomBytes(4).toString("hex"), { role: "" })
    .finally(() => client.close());
  return openCaller(mesh, context, token);
}

/** Makes each call for each job, on both ports, and follows the answers to each log, file and link. */
async function askAll(caller: Caller, calls: readonly CallName[]): Promise<readonly string[]> {
  const answers: string[] = [];
  const ask = async (name: CallName, request: object): Promise<void> => {
    const [answer, overHttps] = await Promise.all([
      caller.call(name, request),
      caller.callOverHttps(name, request),
    ]);
    answers.push(`${name} ${JSON.stringify(request)}: ${answer}`, `${HTTPS} ${name}: ${overHttps}`);
  };
  for (const name of calls) await ask(name, { name: "none", pool: "default" });
  const newest = Math.max(...(await mesh.client.jobs()).jobs.map(({ id }) => id));
  for (let id = 1; id <= newest; id += 1) {
    const fields = {
      jobId: id,
      jobIds: [id],
      arrayId: id,
      sweepId: id,
      ranked: 9,
      open: { jobId: id, port },
    };
    for (const name of calls.filter((one) => takesAny(one, fields))) await ask(name, fields);
    for (const command of ["task-0", "preparation-0"])
      for (const stream of ["STDOUT", "STDERR"]) await ask("ReadLog", { jobId: id, command, stream });
    for (const checkpoint of [false, true])
      for (const file of listFiles(await planter.call("ListJobFiles", { jobId: id, checkpoint })))
        await ask("ReadJobFile", { jobId: id, ...file });

    const { name } = await mesh.client.job(id).catch(() => ({ name: "" }));
    const params = { workspace: "default", experiment: "default", job: `${name}-${id}` };
    const replies = await readOverHttps(caller, params, "?outputdirectoryid=stdouterr");
    answers.push(...replies);
    for (const [link] of replies.join().matchAll(/\/job-files\/[^"]+/g))
      answers.push(`link: ${await caller.https("GET", link)}`);
  }
  return answers;
}

function listFiles(answer: string): readonly object[] {
  const lists = answer.split("\n").filter((line) => line.startsWith("{"));
  return lists.flatMap((line) => {
    const { files, node, checkpoint } = JSON.parse(line) as {
      readonly files: readonly { readonly path: string }[];
      readonly node: string;
      readonly checkpoint: string;
    };
    return files.map(({ path }) => ({ path, node, checkpoint }));
  });
}

/** The files that a user gets with the CLI, which moves them in another way than `ReadJobFile`. */
async function downloadAll(user: string): Promise<readonly string[]> {
  const shell = new Shell(mesh, user);
  const { jobs } = await mesh.client.jobs();
  for (const { id } of jobs.filter(({ name }) => /sbatch/.test(name) || name === jobs.at(-1)?.name))
    await shell.type(`for how in "" --checkpoint; do gpumesh job files get ${id} $how || true; done`);
  return searchFiles(shell.folder);
}

/** `PATH:VALUE` for each planted value in a file below the folder. */
function searchFiles(folder: string): readonly string[] {
  const patterns = [...planted.values()].flatMap((value) => ["-e", value]);
  const { stdout } = spawnSync("grep", ["-raoF", ...patterns, folder], { encoding: "utf8" });
  return stdout
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => relative(mesh.dir, line));
}

it("the job's own user gets each value, so the search can find them", async () => {
  const answers = await askAll(planter, [...READS, "Tunnel"]);
  const listWays = (texts: readonly string[]) => Object.keys(findPlanted(texts)).toSorted();
  const ways = [...Object.keys(WAYS_INTO_JOBS), UPLOADED];
  expect(refusals).toEqual([]);
  expect(listWays(answers)).toEqual([...ways, SERVED].toSorted());
  expect(listWays(answers.filter((answer) => answer.startsWith(HTTPS)))).toEqual(ways.toSorted());
});

describe("no value is in", () => {
  it.each([
    ["rita", ALL_CALLS, []],
    ["bob", [...READS, "Tunnel" as const], []],
    // An operator may run commands in any job.
    ["olga", READS, [UPLOADED]],
  ])("what %s can read", async (user, calls, except) => {
    const caller = await openAs(user);
    const answers = [...(await askAll(caller, calls)), ...(await downloadAll(user))];
    caller.close();
    expect(answers.join()).toContain("cannot log in with");
    const isCheckout = (answer: string): boolean =>
      user === "olga" && /^(?:over HTTPS )?ReadJobUpload\b/.test(answer);
    expect(
      findPlanted(
        answers.filter((answer) => !isCheckout(answer)),
        except,
      ),
    ).toEqual({});
    expect(findPlanted(answers.filter(isCheckout), [...except, ...IN_UPLOADED_JOB_FILE])).toEqual({});
  });

  it("a notification", async () => {
    await mesh.until(() => notifications.join().includes("cannot log in with"), "a notification");
    expect(findPlanted(notifications)).toEqual({});
  });

  it("a debug bundle", async () => {
    const shell = new Shell(mesh, "olga");
    await shell.type(`gpumesh debug bundle all.tar.gz --data ${mesh.daemon("n1").folder}`);
    const bundle = gunzipSync(readFileSync(join(shell.folder, "all.tar.gz"))).toString();
    expect(bundle).toContain("cannot log in with");
    expect(findPlanted([bundle])).toEqual({});
  });

  it("a daemon's files, except for the uploads and the output of jobs", () => {
    const found = mesh.daemons.flatMap(({ folder }) => searchFiles(folder));
    const isJobs = (line: string): boolean =>
      /^n\d\/(jobs|log-copies|block-store|contents\/results)\//.test(line);
    expect(found.some(isJobs)).toBe(true);
    expect(findPlanted(found.filter((line) => !isJobs(line)))).toEqual({});
  });

  it("what a contributor's own jobs and reruns can get", async () => {
    const caller = await openAs("bob");
    for (const secret of [...Object.keys(NOT_FOR_OTHERS), "anns-own"]) {
      const job = { gpus: 0, command: "printenv KEY", secrets: { KEY: { secret } } };
      await caller.call("SubmitJob", { jobFile: JSON.stringify(job) });
    }
    for (const { specJson } of (await mesh.client.jobs()).jobs) {
      const { code } = JSON.parse(specJson) as { readonly code?: object };
      if (code) await caller.call("SubmitJob", { code, jobFile: '{ "gpus": 0, "command": "cat .env" }' });
    }
    const answers = [...(await askAll(caller, ALL_CALLS))];
    await untilJobsHaveEnded(1);
    answers.push(...(await askAll(caller, READS)));
    caller.close();
    expect(findPlanted(answers)).toEqual({});
  });
});

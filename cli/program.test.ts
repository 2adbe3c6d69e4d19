import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ApiHandlers } from "../proto/gen/gpumesh/v1/Api.ts";
import { TestBench, type Ran } from "./cli.fixture.ts";
import { attempt, failure, gpu, job, node } from "./client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(argv);

describe("gpumesh job list and show", () => {
  it("print tables that no name can break", async () => {
    const hostile = job({ id: 2, name: "\x1b[2J", state: "queued", reason: "needs 4 nodes\nof 2" });
    await bench.serve({
      ListJobs: (call, reply) => {
        expect(call.request).toEqual({
          states: ["queued", "failed"],
          limit: 1,
          arrayId: 0,
          sweepId: 0,
          cursor: 0,
          withoutSpec: true,
        });
        reply(null, { jobs: [hostile], more: 7, cursor: 2 });
      },
    });
    const ran = await gpumesh("job", "list", "--limit", "1", "--state", "queued", "failed");
    expect(ran.stdout).toMatch(
      /^ID  NAME {5}STATE {3}PRIORITY  NODES  LAUNCHER +AGE +REASON\n2 {3}\\x1b\[2J  queued .* needs 4 nodes\\x0aof 2\n$/,
    );
    expect(ran).toMatchObject({ exitCode: 0, stderr: "7 older entries are not shown: add --limit all\n" });
  });

  it("say how many jobs are left out, even after several pages", async () => {
    await bench.serve({
      ListJobs: ({ request: { cursor, limit } }, reply) => {
        expect(limit).toBe(cursor === 0 ? 2 : 1);
        reply(null, { jobs: [job()], more: cursor === 0 ? 5 : 1, cursor: cursor === 0 ? 7 : 3 });
      },
    });
    const { stderr } = await gpumesh("job", "list", "--limit", "2");
    expect(stderr).toBe("4 older entries are not shown: add --limit all\n");
  });

  it("print the API's documents as JSON, and nothing else", async () => {
    await bench.serve({
      ListJobs: ({ request: { cursor } }, reply) =>
        reply(null, cursor === 0 ? { jobs: [job()], more: 1, cursor: 7 } : { jobs: [job({ id: 3 })] }),
      GetJob: (_, reply) => reply(null, job({ id: 12 })),
    });
    const list = await gpumesh("job", "list", "-o", "json");
    expect(JSON.parse(list.stdout)).toEqual({ jobs: [job(), job({ id: 3 })], more: 0 });
    const shown = await gpumesh("--output", "json", "job", "show", "12");
    expect(JSON.parse(shown.stdout)).toEqual(job({ id: 12 }));
  });

  it("begin with the job's state and the reason", async () => {
    const failed = job({
      state: "failed",
      exitCode: 3,
      reason: "task-0 exited with 3",
      attempts: [attempt({ outcome: "failed", endedAtMs: 62_000, reason: "task-0 exited with 3" })],
    });
    await bench.serve({ GetJob: (_, reply) => reply(null, failed) });
    const { stdout } = await gpumesh("job", "show", "7");
    expect(stdout).toMatch(/^job 7 \(train\) failed with exit code 3: task-0 exited with 3\n/);
    expect(stdout).toMatch(/1 {8}node-a +- +1 +failed +1970-01-01T00:00:02Z +1m +task-0 exited with 3\n/);
  });

  it("say what a job waits for, node by node", async () => {
    const nodes = [{ node: "a", fits: false, reason: "2 GPUs are free, 8 are needed" }];
    const wait = { summary: "needs 2 nodes", nodesNeeded: 2, nodesAvailable: 0, nodes };
    await bench.serve({
      GetJob: (_, reply) => reply(null, job({ state: "queued", reason: "needs 2 nodes", wait })),
    });
    const { stdout } = await gpumesh("job", "show", "7");
    expect(stdout).toContain("job 7 (train) is queued: needs 2 nodes\n");
    expect(stdout).toContain("NODE  FITS  WHY\na     no    2 GPUs are free, 8 are needed\n");
  });

  it("fail for an unknown job with the mesh's message", async () => {
    await bench.serve({
      GetJob: (_, reply) => reply(failure(status.NOT_FOUND, "there is no job 9; the newest is 3")),
    });
    expect(await gpumesh("job", "show", "9")).toEqual({
      exitCode: 1,
      stdout: "",
      stderr: "gpumesh: there is no job 9; the newest is 3\n",
    });
  });
});

describe("gpumesh node list and status", () => {
  const nodes = [
    node({
      leader: true,
      gpus: [
        gpu({ jobIds: [3], nearest: [1] }),
        gpu({ index: 1, withheld: "foreign", reasons: ["python (pid 7, user bob) uses it"] }),
      ],
    }),
    node({
      name: "b",
      state: "lost",
      reason: "silent for 9 s",
      address: "10.0.0.2:7480",
      raftRole: "client",
    }),
  ];
  const status: Partial<ApiHandlers> = {
    ListNodes: ({ request: { cursor } }, reply) =>
      reply(null, cursor === 0 ? { nodes: nodes.slice(0, 1), cursor: 1 } : { nodes: nodes.slice(1) }),
    GetMesh: (_, reply) =>
      reply(null, {
        id: "test-mesh",
        leader: "a",
        term: 3,
        voters: ["a"],
        nodesByState: { idle: 1, lost: 1 },
      }),
  };
  const context = (): string => readFileSync(join(bench.folder, "context.json"), "utf8");
  const both = /"10\.0\.0\.1:7480",\s+"10\.0\.0\.2:7480"/;

  it("show the nodes, and store their addresses in the context", async () => {
    await bench.serve(status);
    expect((await gpumesh("node", "list")).stdout).toBe(
      "NAME  STATE  GPUS  SLOTS  MEMORY      POOL     ADDRESS        ROLE     VERSION  REASON\n" +
        "a     idle   1/2   2/8    1.5/62 GiB  default  10.0.0.1:7480  leader*  0.1.0    -\n" +
        "b     lost   0/0   2/8    1.5/62 GiB  default  10.0.0.2:7480  client   0.1.0    silent for 9 s\n",
    );
    expect(context()).toMatch(both);
  });

  it("show the mesh, and store the addresses too", async () => {
    await bench.serve(status);
    const { stdout } = await gpumesh("status");
    expect(stdout).toContain("leader     a (term 3)\n");
    expect(stdout).toContain("nodes      1 idle, 1 lost\n");
    expect(stdout).toMatch(/\n\nTo see why b is lost: gpumesh node show b\n$/);
    expect(context()).toMatch(both);
  });

  it("show one node, or name the known nodes", async () => {
    await bench.serve(status);
    const { stdout } = await gpumesh("node", "show", "a");
    expect(stdout).toMatch(/^0 +H100 +- +1 +job 3 +GPU-1$/m);
    expect(stdout).toMatch(/^1 +H100 +- +- +foreign: python \(pid 7, user bob\) uses it +GPU-1$/m);
    expect(await gpumesh("node", "show", "c")).toMatchObject({
      exitCode: 1,
      stderr: "gpumesh: there is no node c; there are a, b\n",
    });
  });
});

describe("gpumesh job submit", () => {
  it("prints the id, useful commands, and why the job waits", async () => {
    await bench.serve({
      SubmitJob: (_, reply) => reply(null, { jobId: 12, faults: [] }),
      WatchJob: (call) =>
        void call.write(job({ id: 12, state: "queued", reason: "needs 4 nodes, 2 are free" })),
    });
    const ran = await bench.run(["job", "submit", "-f", "-"], "a job");
    expect(ran).toMatchObject({ exitCode: 0, stdout: "12\n" });
    expect(ran.stderr).toContain("gpumesh job logs -f 12\n");
    expect(ran.stderr).toContain("gpumesh job show 12\n");
    expect(ran.stderr).toContain("job 12 waits: needs 4 nodes, 2 are free\n");
  });

  it("prints every fault, one on each line", async () => {
    const faults = [
      { path: "nodeCount", found: "0", allowed: "a whole number from 1 to 10000" },
      { path: "", found: "no toolkit", allowed: "exactly one" },
    ];
    await bench.serve({ SubmitJob: (_, reply) => reply(null, { jobId: 0, faults }) });
    const text = await bench.run(["job", "submit", "-f", "-"]);
    expect(text).toEqual({
      exitCode: 2,
      stdout: "",
      stderr:
        "nodeCount: found 0; allowed: a whole number from 1 to 10000\njob file: found no toolkit; allowed: exactly one\n",
    });
    const json = await bench.run(["job", "submit", "--output", "json", "-f", "-"]);
    expect(json.exitCode).toBe(2);
    expect(JSON.parse(json.stdout)).toEqual({ jobId: 0, faults });
  });
});

describe("gpumesh job submit of several files", () => {
  const paths = (): readonly string[] =>
    ["a", "b"].map((name) => {
      const path = join(bench.folder, `${name}.yaml`);
      writeFileSync(path, `job ${name}`);
      return path;
    });

  it("sends them with one call and prints their ids in order", async () => {
    await bench.serve({
      SubmitJobs: ({ request }, reply) => {
        expect(request.jobs.map(({ jobFile }) => jobFile)).toEqual(["from stdin", "job a", "job b"]);
        reply(null, { jobs: request.jobs.map((_, nth) => ({ jobId: nth + 7, faults: [] })) });
      },
    });
    const argv = ["job", "submit", "-f", "-", ...paths()];
    expect(await bench.run(argv, "from stdin")).toEqual({ exitCode: 0, stdout: "7\n8\n9\n", stderr: "" });
    const json = await bench.run([...argv, "--output", "json"], "from stdin");
    const [a, b] = paths();
    expect(JSON.parse(json.stdout)).toEqual({
      jobs: [
        { file: "-", jobId: 7, faults: [] },
        { file: a, jobId: 8, faults: [] },
        { file: b, jobId: 9, faults: [] },
      ],
    });
  });

  it("names the file of every fault if no job is queued", async () => {
    const faults = [{ path: "nodeCount", found: "0", allowed: "1 to 10000" }];
    await bench.serve({
      SubmitJobs: (_, reply) =>
        reply(null, {
          jobs: [
            { jobId: 0, faults: [] },
            { jobId: 0, faults },
          ],
        }),
    });
    const ran = await gpumesh("job", "submit", ...paths());
    expect(ran).toEqual({
      exitCode: 2,
      stdout: "",
      stderr:
        `${paths()[1]}: nodeCount: found 0; allowed: 1 to 10000\n` +
        "1 of 2 job files have errors; no job was queued.\n",
    });
  });
});

describe("gpumesh mesh", () => {
  const voter = { wish: "automatic", failureDomain: "", spot: false, state: "ready", leader: false };

  it("shows the voters, and the change that is under way", async () => {
    await bench.serve({
      ListVoters: (_, reply) =>
        reply(null, {
          members: [
            {
              ...voter,
              name: "a",
              number: 1,
              role: "voter",
              leader: true,
              match: 90,
              behind: 0,
              silentMs: 0,
            },
            {
              ...voter,
              name: "b",
              number: 2,
              role: "learner",
              match: 20,
              behind: 70,
              silentMs: -1,
              spot: true,
            },
          ],
          wanted: ["a", "b", "c"],
          doing: "b is to vote, and lacks 70 entries of the log",
          leftBehind: ["z"],
          recoveredAtMs: 1_777_636_800_000,
        }),
    });
    expect(await gpumesh("mesh", "voters")).toEqual({
      exitCode: 0,
      stdout:
        "NUMBER  NAME  ROLE     STATE  DOMAIN  SPOT  WISH  MATCH  BEHIND  HEARD\n" +
        "1       a     leader   ready  -       -     -     90     0       -\n" +
        "2       b     learner  ready  -       yes   -     20     70      never\n",
      stderr:
        "b is to vote, and lacks 70 entries of the log; the voters will be a, b, c\n" +
        "The mesh was recovered at 2026-05-01T12:00:00Z without z.\n",
    });
  });

  it("tells the mesh whether a node should vote, and prints a refusal", async () => {
    const wishes: string[] = [];
    await bench.serve({
      SetVote: ({ request }, reply) => {
        wishes.push(`${request.node} ${request.wish}`);
        if (request.wish === "barred") reply(failure(status.FAILED_PRECONDITION, "2 are needed"));
        else reply(null, {});
      },
    });
    expect((await gpumesh("mesh", "promote", "b")).stdout).toContain("b will vote;");
    expect((await gpumesh("mesh", "unpin", "b")).exitCode).toBe(0);
    expect(await gpumesh("mesh", "demote", "b")).toMatchObject({
      exitCode: 1,
      stderr: "gpumesh: 2 are needed\n",
    });
    expect(wishes).toEqual(["preferred", "automatic", "barred"].map((wish) => `b ${wish}`));
  });

  it("names the present term when it asks for another leader", async () => {
    await bench.serve({
      GetMesh: (_, reply) => reply(null, { term: 7 }),
      TransferLeader: ({ request }, reply) => reply(null, { leader: `${request.node}${request.term}` }),
    });
    expect((await gpumesh("mesh", "transfer-leader", "b")).stdout).toBe("b7 leads\n");
  });

  it("sets when a lost voter is replaced, and the number of voters", async () => {
    const settings: unknown[] = [];
    await bench.serve({
      ConfigureMesh: ({ request }, reply) => {
        settings.push([request.voterReplaceAfterMs, request.votersMax]);
        reply(null, {});
      },
    });
    expect(await gpumesh("mesh", "set", "--voter-replace-after", "90s")).toMatchObject({ exitCode: 0 });
    expect(await gpumesh("mesh", "set", "--voters-max", "3")).toMatchObject({ exitCode: 0 });
    expect(settings).toEqual([
      [90_000, 0],
      [0, 3],
    ]);
    expect(await gpumesh("mesh", "set", "--voters-max", "4")).toMatchObject({ exitCode: 2 });
    expect(await gpumesh("mesh", "set")).toMatchObject({ exitCode: 2 });
  });
});

describe("gpumesh node confirm-dead", () => {
  it("asks for the node's name, and changes nothing without it", async () => {
    const confirmed: string[] = [];
    await bench.serve({
      ConfirmDead: ({ request }, reply) => {
        confirmed.push(request.node);
        reply(null, {});
      },
    });
    expect(await bench.run(["node", "confirm-dead", "n4"], "y\n")).toMatchObject({ exitCode: 1, stdout: "" });
    expect(await bench.run(["node", "confirm-dead", "n4"])).toMatchObject({ exitCode: 1, stdout: "" });
    expect(confirmed).toEqual([]);
    expect(await bench.run(["node", "confirm-dead", "n4"], "n4\n")).toMatchObject({ exitCode: 0 });
    expect(await bench.run(["node", "confirm-dead", "n5", "--yes"])).toMatchObject({ exitCode: 0 });
    expect(confirmed).toEqual(["n4", "n5"]);
  });
});

describe("gpumesh join-token", () => {
  it("prints the token alone on stdout", async () => {
    await bench.serve({
      CreateJoinToken: (call, reply) =>
        reply(null, { token: `t-${call.request.validMs}`, expiresAtMs: 1_777_636_800_000 }),
    });
    const ran = await gpumesh("join-token", "--expires", "30m");
    expect(ran).toMatchObject({ exitCode: 0, stdout: "t-1800000\n" });
    expect(ran.stderr).toContain("Valid until 2026-05-01T12:00:00Z");
  });
});

describe("gpumesh", () => {
  it.each([
    [[]],
    [["bogus"]],
    [["job", "show"]],
    [["job", "show", "a b"]],
    [["job", "list", "--state", "asleep"]],
    [["job", "list", "--limit", "0"]],
    [["job", "logs", "7", "--attempt", "x"]],
    [["job", "logs", "7", "--stdout-only", "--stderr-only"]],
    [["status", "--output", "xml"]],
    [["status", "--timeout", "soon"]],
    [["join-token", "--expires", "8d"]],
    [["run"]],
    [["job", "submit", "-f", "no-such-file.yaml"]],
    [["job", "submit"]],
    [["job", "submit", "-", "-"]],
    [["--timeout", "1", "up"]],
  ])("exits with 2 for the usage %j", async (argv) => {
    const ran = await gpumesh(...argv);
    expect(ran).toMatchObject({ exitCode: 2, stdout: "" });
    expect(ran.stderr).not.toBe("");
  });

  it.each(["0.2", "1s"])("exits with 3 and names the address if no daemon answers for %s", async (time) => {
    const address = await bench.serve({});
    await bench.stopServer();
    const ran = await gpumesh("status", "--timeout", time);
    expect(ran).toMatchObject({ exitCode: 3, stdout: "" });
    expect(ran.stderr).toContain(`${address}: nothing listens there (connection refused)\n`);
  });

  it("exits with 1 and names the next command if there is no context", async () => {
    const ran = await gpumesh("status", "--context", join(bench.folder, "none"));
    expect(ran).toMatchObject({ exitCode: 1, stdout: "" });
    expect(ran.stderr).toContain('"gpumesh init"');
  });
});

it("a refused --expires is shown as it was typed", async () => {
  await bench.serve({
    SetPerson: ({ request: { validMs } }, reply) =>
      reply(failure(status.INVALID_ARGUMENT, `valid_ms is ${validMs}; it must be 0 to 604800000 (7 days)`)),
  });
  const { stderr } = await gpumesh("user", "create", "ann", "--expires", "3000d");
  expect(stderr).toBe('gpumesh: --expires "3000d": it must be at most 7 days\n');
});

import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { PassThrough, Writable } from "node:stream";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../cli.fixture.ts";
import { attempt, job } from "../client/test-mesh.fixture.ts";
import { FETCHED_MARK } from "../commands/submit/code/file-names.ts";
import type { AgentAddress } from "./address.ts";
import { runInAgent, suitsAgent } from "./front.ts";
import { serveCommands } from "./server.ts";

const LINES = Array.from({ length: 600 }, (_, nth) => `${String(nth).padEnd(2_000)}\n`);
const bench = new TestBench();
let address: AgentAddress;
let stop: () => void;
let cwd: string;
let follower: PromiseWithResolvers<{ readonly left: Promise<unknown> }>;

beforeEach(async () => {
  await bench.begin();
  cwd = join(bench.folder, "work");
  mkdirSync(cwd);
  follower = Promise.withResolvers();
  const running = job({ attempts: [attempt()] });
  await bench.serve({
    GetJob: (_, reply) => reply(null, running),
    WatchJob: (call) => void call.write(running),
    ListEvents: (_, reply) => reply(null, { events: [{ atMs: 1, text: "job 7 started" }] }),
    ChangeJob: (_, reply) => reply(null, {}),
    // Three lines of stdout and three of stderr take turns.
    ReadLog: (call) => {
      if (call.request.follow) return follower.resolve({ left: once(call, "cancelled") });
      let offset = 0;
      for (const [nth, line] of LINES.entries()) {
        if (nth % 6 < 3 !== (call.request.stream === "STDOUT")) continue;
        call.write({ offset, data: Buffer.from(line), writtenAtMs: nth + 1 });
        offset += line.length;
      }
      call.end();
    },
    ListJobFiles: (call) => {
      const files = [
        { path: "code/out/small", size: 3 },
        { path: "code/out/latest", link: "small" },
        { path: "code/large", size: 1e9 },
      ];
      call.write({ node: "n1", files });
      call.end();
    },
    ReadJobFile: (call) => {
      call.write({ data: Buffer.from("ok\n") });
      call.end();
    },
  });
  address = { socketPath: join(bench.folder, "socket"), identity: "test" };
  stop = await serveCommands(address, () => false);
});
afterEach(async () => {
  stop();
  await bench.end();
});

/** As with `2>&1`, and a slow reader. */
function start(line: string) {
  let printed = "";
  const output = new Writable({
    write(data: Buffer, _, done) {
      printed += data.toString();
      setImmediate(done);
    },
  });
  const trap = Promise.withResolvers<() => void>();
  const cli = {
    cwd,
    environment: { GPUMESH_CONTEXT: ".." },
    stdin: new PassThrough(),
    stdout: output,
    stderr: output,
    onInterrupt: (handler: () => void) => (trap.resolve(handler), () => undefined),
  };
  expect(suitsAgent(cli, line.split(" "))).toBe(true);
  const ended = runInAgent(cli, line.split(" "), address).then(async (outcome) => {
    await once(output.end(), "finish");
    return { ...outcome, printed };
  });
  return { ended, interrupt: async () => (await trap.promise)() };
}

it.each([
  ["events", 0, "job 7 started"],
  ["job update 7 --priority low", 0, "job 7 is updated"],
  ["job update 7", 2, "nothing to update"],
  ["job files 7", 0, "code/out/small"],
  ["job files cat 7 small", 0, "ok\n"],
  ["job files tail 7 small", 0, "ok\n"],
  ["job files cat 7 none", 1, "has no file none"],
])("serves %s", async (line, code, text) => {
  expect(await start(line).ended).toEqual({ kind: "exit", code, printed: expect.stringContaining(text) });
});

it("keeps the order of stdout and stderr for a slow reader", async () => {
  const { printed } = await start("logs 7").ended;
  expect(printed.match(/\d+/g)?.map(Number)).toEqual([...LINES.keys()]);
});

it("ends job logs -f and its calls at Ctrl-C", async () => {
  const { ended, interrupt } = start("job logs -f 7");
  const { left } = await follower.promise;
  await interrupt();
  expect(await ended).toMatchObject({ code: 130, printed: expect.stringContaining("Detached") });
  await left;
});

it("ends events -f at Ctrl-C", async () => {
  const { ended, interrupt } = start("events -f");
  await interrupt();
  expect(await ended).toMatchObject({ kind: "exit", code: 0 });
});

it.each([
  ["", "job-7"],
  [" --to ../other", "../other"],
])("job files get%s writes into %s of the caller, and names it so", async (option, folder) => {
  const get = () => start(`job files get 7 out${option}`).ended;
  expect(await get()).toEqual({ kind: "exit", code: 0, printed: `2 files (3 bytes) are now in ${folder}\n` });
  expect(readFileSync(join(cwd, folder, "out/small"), "utf8")).toBe("ok\n");
  expect(readlinkSync(join(cwd, folder, "out/latest"))).toBe("small");
  expect(readdirSync(join(cwd, folder)).includes(FETCHED_MARK)).toBe(option === "");
  expect((await get()).printed).toContain("2 were there already");
});

it.each(["job files get 7", "job files cat 7 large", "job files tail 7 large"])(
  "hands over %s, which is large",
  async (line) => {
    expect(await start(line).ended).toMatchObject({ kind: "handOver", printed: "" });
    expect(readdirSync(cwd)).toEqual([]);
  },
);

import { existsSync, readdirSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type * as grpc from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { CommandEnd__Output as CommandEnd } from "../../../proto/gen/gpumesh/v1/CommandEnd.ts";
import type { TunnelInput } from "../../../proto/gen/gpumesh/v1/TunnelInput.ts";
import type { TunnelOpen } from "../../../proto/gen/gpumesh/v1/TunnelOpen.ts";
import type { TunnelOutput__Output as TunnelOutput } from "../../../proto/gen/gpumesh/v1/TunnelOutput.ts";
import { ProcessHarness, until } from "../../executor/testing/process-executor-harness.ts";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import { afterwards, attemptOf, cleanUp, freePort, JOB } from "../testing/agent.fixture.ts";
import type { PartRunner } from "../part/part-runner.ts";
import { newId, ShellNode } from "../remote-shell/shell.fixture.ts";
import { ExecSessions } from "./exec-sessions.ts";
import { NodeCommands } from "./node-commands.ts";
import { serveTunnel } from "./tunnel-service.ts";

const CALLER_AWAY_MS_MAX = 300;

let node: ShellNode;
/** Runs the commands on the node itself. */
let own: ProcessHarness;
let servers: PeerServers;
const audited: string[] = [];

beforeAll(async () => {
  node = await ShellNode.start("n1", await attemptOf());
  own = new ProcessHarness("off");
  afterwards(() => own.close());
  await serve();
});
afterAll(cleanUp);

/** As the daemon does when it starts. */
async function serve(): Promise<void> {
  const nodeCommands = new NodeCommands(own.executor, own.root, () => undefined);
  const commands = new ExecSessions(node.agent, nodeCommands, CALLER_AWAY_MS_MAX);
  const { agent } = node;
  const started = new PeerServers();
  afterwards(() => started.stop());
  await started.start("n1", {
    Tunnel: (call) => serveTunnel(agent, commands, call, (what) => audited.push(what)),
  });
  servers = started;
}

/** A caller's end of a tunnel. */
class Caller {
  readonly call: grpc.ClientDuplexStream<TunnelInput, TunnelOutput>;
  stdout = "";
  readonly exit: Promise<CommandEnd>;

  constructor(to: Partial<TunnelOpen>) {
    const line = servers.peers.connection("n1");
    if (line === null) throw new Error("no line");
    this.call = line.peer.tunnel();
    this.exit = new Promise((resolve, reject) => {
      this.call.on("error", reject);
      this.call.on("data", ({ data, exit }: TunnelOutput) => {
        this.stdout += data?.toString() ?? "";
        if (exit) resolve(exit);
      });
    });
    this.exit.catch(() => undefined);
    this.call.write({ open: { jobId: JOB, attempt: 1, rank: 0, ...to } });
  }
}

function run(commandLine: string, id = newId()): Caller {
  return new Caller({ command: { id, commandLine } });
}

function part(): PartRunner {
  const found = node.agent.part(JOB, 1);
  if (found === undefined) throw new Error("the part is there");
  return found;
}

describe("a tunnel", () => {
  it("is refused with the reason", async () => {
    const port = await freePort();
    await expect(new Caller({ port }).exit).rejects.toThrow(`nothing listens on port ${port}`);
    await expect(run("true", "../../x").exit).rejects.toThrow("id: ");
    await expect(run("").exit).rejects.toThrow("commandLine: ");
  });

  it("is logged with what the user did", async () => {
    expect(await run("exit 3").exit).toEqual({ code: 3, reason: "" });
    expect(audited).toContain(`runs "exit 3" in job ${JOB}.1`);
  });
});

describe("a user's command", () => {
  it("waits for a reader that is slow", async () => {
    const bytes = 40_000_000;
    const id = newId();
    const caller = run(`head -c ${bytes} /dev/zero`, id);
    const output = join(part().remoteFolder, `exec-${id}.out`);
    let [read, furthestAhead] = [0, 0];
    caller.call.on("data", ({ data }: TunnelOutput) => {
      if (!data) return;
      read += data.length;
      // The file may be removed while its last pieces are on their way.
      const written = statSync(output, { throwIfNoEntry: false })?.size ?? bytes;
      furthestAhead = Math.max(furthestAhead, written - read);
    });
    expect((await caller.exit).code).toBe(0);
    expect(read).toBe(bytes);
    expect(furthestAhead).toBeLessThan(12_000_000);
    await until(() => !existsSync(output));
  });

  it("says so if the disk has not taken all of its output", async () => {
    const id = newId();
    const spool = join(part().remoteFolder, `exec-${id}.out`);
    const limit = `prlimit --fsize=10 --pid $(pgrep -x cat -P $(pgrep -d, -P $PPID))`;
    const caller = run(`echo on; until [ -s ${spool} ]; do :; done; ${limit}; seq 100`, id);
    expect(await caller.exit).toEqual({ code: 255, reason: expect.stringContaining("incomplete") });
  });

  it("ends if its caller does not come back in time", async () => {
    const id = newId();
    const caller = run("echo on; exec sleep 60", id);
    await until(() => caller.stdout === "on\n");
    caller.call.cancel();
    await until(() => part().log(`exec-${id}`)?.ended === true);
    expect((await run("echo on; exec sleep 60", id).exit).code).toBe(143);
  });

  it("ends too if its caller left while no daemon ran", async () => {
    const id = newId();
    const caller = run("echo on; exec sleep 60", id);
    await until(() => caller.stdout === "on\n");
    await node.stopDaemon();
    servers.stop();
    await node.startDaemon();
    await serve();
    expect(part().log(`exec-${id}`)?.ended).toBe(false);
    await until(() => part().log(`exec-${id}`)?.ended === true);
  });
});

describe("a command on the node itself", () => {
  const onNode = (commandLine: string, id = newId(), attempt = 0, inputSent = 0): Caller =>
    new Caller({ node: "n1", attempt, command: { id, commandLine, inputSent } });

  const left = (): readonly string[] => readdirSync(join(own.root, "output"));

  it("has no variables of a job, and leaves nothing behind", async () => {
    const caller = onNode('echo "$GPUMESH_JOB_ID:$HOME"; exit 3');
    expect(await caller.exit).toEqual({ code: 3, reason: "" });
    expect(caller.stdout).toBe(`:${homedir()}\n`);
    expect(audited.at(-1)).toMatch(/^runs "echo .*" on the node itself$/);
    await expect.poll(left).toEqual([]);
  });

  it("never runs twice, even if its caller comes back too late", async () => {
    const id = newId();
    const caller = onNode("echo on; exec sleep 60", id);
    await until(() => caller.stdout === "on\n");
    caller.call.cancel();
    await expect.poll(left).toEqual([]);
    await expect(onNode("echo on; exec sleep 60", id, 1).exit).rejects.toThrow("its client had disconnected");
  });

  it("is not continued if an earlier daemon has taken input and nobody knows how much", async () => {
    const id = newId();
    const caller = onNode("echo on; cat", id);
    await until(() => caller.stdout === "on\n");
    await serve();
    await expect(onNode("echo on; cat", id, 1, 5).exit).rejects.toThrow("input may be lost");
    await expect.poll(left).toEqual([]);
  });
});

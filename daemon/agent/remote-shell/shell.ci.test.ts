import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { closeSync, constants, existsSync, openSync, readdirSync, readSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { until } from "../../executor/testing/process-executor-harness.ts";
import { findProgram } from "../../executor/processes/system-programs.ts";
import {
  afterwards,
  attemptOf,
  cleanUp,
  commandsOf,
  JOB,
  jobSpec,
  temporaryFolder,
  TOKEN,
} from "../testing/agent.fixture.ts";
import { connected } from "../testing/daemon.fixture.ts";
import { linesTo, ScriptedLeader } from "../testing/scripted-leader.fixture.ts";
import { RemoteCommand } from "./remote-command.ts";
import { newId, ShellNode } from "./shell.fixture.ts";
import { serveShell } from "./shell-service.ts";

afterAll(cleanUp);

let head: ShellNode;
let other: ShellNode;

/** The two nodes of a gang that has started. */
beforeAll(async () => {
  const attempt = await attemptOf({ nodes: ["n1", "n2"] });
  [head, other] = await Promise.all([ShellNode.start("n1", attempt), ShellNode.start("n2", attempt)]);
  head.knows(other);
});

/** The head's hostname, as mpirun knows it, and the name of the other node. */
const hosts = ["host-n1", "n2"];

/** The shells of container images, as far as this machine has them too. */
const shells = [["dash"], ["bash", "--posix"], ["busybox", "sh"]].filter(
  ([program = ""]) => findProgram(program) !== null,
);

/** A line that prints `first`, waits for a file, prints `second` and exits with 7. */
function inTwoSteps(): { readonly line: string; readonly goOn: () => Promise<void> } {
  const gate = join(temporaryFolder(), "gate");
  const line = `printf first; until [ -e ${gate} ]; do sleep 0.02; done; printf second; exit 7`;
  return { line, goOn: () => writeFile(gate, "") };
}

/** The present content of a pipe. */
function textIn(pipe: number): string {
  const bytes = Buffer.alloc(100);
  try {
    return bytes.toString("utf8", 0, readSync(pipe, bytes));
  } catch (error) {
    if (hasErrorCode(error, "EAGAIN")) return "";
    throw error;
  }
}

describe("gpumesh-rsh", () => {
  it.each(shells)("gives output and exit code exactly, from both nodes, under %s", async (...shell) => {
    const bytes = randomBytes(200_000);
    const file = join(temporaryFolder(), "bytes");
    await writeFile(file, bytes);
    const line = `cat ${file}; printf "%s  $GPUMESH_NODE" $GPUMESH_NODE_INDEX >&2; exit 7`;
    const callers = hosts.map((host) => head.caller(["-x", "-q", host, ...line.split(" ")], shell));
    expect(await Promise.all(callers.map(({ exit }) => exit))).toEqual([7, 7]);
    expect(callers.map(({ stdout }) => stdout === bytes.toString("latin1"))).toEqual([true, true]);
    expect(callers.map(({ stderr }) => stderr)).toEqual(["0  n1", "1  n2"]);
  });

  it.each(hosts)("loses and repeats nothing of %s when both daemons restart", async (host) => {
    const { line, goOn } = inTwoSteps();
    const caller = head.caller([host, line]);
    await caller.printed("first");
    await Promise.all([head.stopDaemon(), other.stopDaemon()]);
    await goOn();
    await Promise.all([head.startDaemon(), other.startDaemon()]);
    head.knows(other);
    expect(await caller.exit).toBe(7);
    expect(caller.stdout).toBe("firstsecond");
  });

  it.each(hosts)(
    "ends the command on %s when it is told to end, also while the daemon is away",
    async (host) => {
      const prompt = head.caller([host, "printf on; exec sleep 60"]);
      const patient = head.caller([host, "printf on; exec sleep 60"]);
      await Promise.all([prompt.printed("on"), patient.printed("on")]);
      prompt.process.kill("SIGTERM");
      expect(await prompt.exit).toBe(143);
      await head.stopDaemon();
      patient.process.kill("SIGTERM");
      await head.startDaemon();
      expect(await patient.exit).toBe(143);
    },
  );

  it.each(hosts)("ends the command on %s when it is killed, and leaves nothing behind", async (host) => {
    const mark = join(temporaryFolder(), "ended");
    const caller = head.caller([
      host,
      `trap 'touch ${mark}; exit' TERM; printf on; while :; do sleep 0.05; done`,
    ]);
    await caller.printed("on");
    caller.process.kill("SIGKILL");
    await until(() => existsSync(mark));
    // The process that copies the output holds the pipe open.
    expect(await caller.exit).toBeNull();
  });

  it.each(hosts)("keeps mpirun's exit in doubt until its command on %s has ended", async (host) => {
    const part = head.agent.part(JOB, 1);
    if (part === undefined) throw new Error("the attempt has a part there");
    let doubts = 0;
    const doubt = vi.spyOn(part, "doubt").mockImplementation(() => {
      doubts += 1;
      return () => void (doubts -= 1);
    });
    afterwards(() => doubt.mockRestore());
    const { line, goOn } = inTwoSteps();
    const caller = head.caller([host, line]);
    await caller.printed("first");
    expect(doubts).toBe(1);
    await goOn();
    expect(await caller.exit).toBe(7);
    expect(doubts).toBe(0);

    const killed = head.caller([host, "printf on; exec sleep 60"]);
    await killed.printed("on");
    killed.process.kill("SIGKILL");
    expect(await killed.exit).toBeNull();
    expect(doubts).toBe(1);
  });

  it("exits with 255 and a reason if it cannot run the command", async () => {
    const cases = [
      head.caller(["n9", "true"]),
      head.caller(["host-n1"]),
      head.caller(["n2", ...Array(6).fill("x".repeat(100_000))]),
    ];
    expect(await Promise.all(cases.map(({ exit }) => exit))).toEqual([255, 255, 255]);
    expect(cases.map(({ stderr }) => stderr)).toEqual([
      "gpumesh-rsh: n9: n9 is not a node of this job attempt; its nodes are n1, n2\n",
      "gpumesh-rsh: usage: gpumesh-rsh HOST COMMAND...\n",
      expect.stringContaining("the request exceeds the limit of 524288 bytes"),
    ]);
  });

  it("gets no answer before its request is complete", async () => {
    const base = join(head.requests, `rsh-${newId()}`);
    const pipes = [`${base}.caller`, `${base}.news`];
    execFileSync("mkfifo", pipes);
    const [caller = 0, statusPipe = 0] = pipes.map((path) =>
      openSync(path, constants.O_RDWR | constants.O_NONBLOCK),
    );
    afterwards(() => [caller, statusPipe].forEach((pipe) => closeSync(pipe)));
    // Another request makes the daemon look for all of them.
    const ring = (): Promise<number | null> => head.caller(["n2", "true"]).exit;
    await writeFile(`${base}.request`, "n2\nexit ");
    expect(await ring()).toBe(0);
    await writeFile(`${base}.request`, "n2\nexit 5\n");
    await writeFile(`${base}.out`, "");
    expect(await ring()).toBe(0);
    let answer = "";
    await until(() => (answer += textIn(statusPipe)).endsWith("\n"));
    expect(answer).toBe("exit 5 \n");
  });

  it("leaves no file when it has ended", async () => {
    const before = readdirSync(head.requests);
    expect(await head.caller(["n2", "true"]).exit).toBe(0);
    expect(readdirSync(head.requests).filter((file) => !before.includes(file))).toEqual([]);
  });

  it("runs the command in the folder of the attempt on that node", async () => {
    const marker = newId();
    const caller = head.caller(["n2", `echo ${marker} >"$GPUMESH_ATTEMPT_DIR/code/seen"; pwd`]);
    expect(await caller.exit).toBe(0);
    expect(await readFile(join(caller.stdout.trim(), "seen"), "utf8")).toBe(`${marker}\n`);
  });
});

describe("the remote half of the shell", () => {
  it("lets nobody stop a command without the token of its attempt", async () => {
    const { line, goOn } = inTwoSteps();
    const caller = head.caller(["n2", line]);
    await caller.printed("first");
    const [id = ""] = readdirSync(head.requests).flatMap(
      (file) => /^rsh-(\w+)\.request$/.exec(file)?.[1] ?? [],
    );
    const call = linesTo({ name: "n2", number: 1, address: other.address, raftRole: "client" }).peers;
    const hostile = call.connection("n2")?.peer.shell();
    const refused = new Promise((resolve) => hostile?.on("error", resolve));
    hostile?.write({ open: { jobId: JOB, attempt: 1, token: "wrong", id, commandLine: "true" } });
    hostile?.write({ stop: {} });
    expect(await refused).toMatchObject({ details: expect.stringContaining("with that token") });
    await goOn();
    expect(await caller.exit).toBe(7);
  });

  it("waits for a node that has not been told to start yet", async () => {
    const program = { runsForMs: 0, code: 5, onTerm: "end" } as const;
    const { machine, agent, line } = await connected(() => program);
    const attempt = await attemptOf();
    line.prepare(attempt, jobSpec(1));
    await line.reported("prepared");
    const server = await ScriptedLeader.start("n1", (call) => serveShell(agent, call));
    const { peers } = linesTo(server.member(1));
    const target = { job: JOB, attempt: 1, token: TOKEN, id: newId(), commandLine: "true" };
    const offsets = { stdoutOffset: 0, stderrOffset: 0 };
    const forEver = new AbortController().signal;
    const command = new RemoteCommand(
      peers,
      { name: "n1", relays: [] },
      { ...target, ...offsets },
      async () => {},
      forEver,
    );
    const exiting = command.run();
    await until(() => server.shellCalls >= 1);
    expect(await commandsOf(machine.executor, "7.1")).toEqual([]);
    line.start(attempt);
    expect((await exiting).code).toBe(5);
  });
});

import { chmodSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectMesh, readContext, type ExecOptions, type Mesh } from "../../../cli/client/client.ts";
import { commandOf } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

describe("a user's command", () => {
  let mesh: TestMesh;
  let job = 0;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 3, slots: 2 });
    // The job must go on, however long a daemon takes to restart.
    job = await startJob({ onNodeLost: "wait" });
  });
  afterAll(() => mesh?.stop());

  it("has the input, output and exit code of its caller", async () => {
    const { command, written } = start(
      'echo "$GPUMESH_JOB_ID.$GPUMESH_TASK_INDEX"; cat; echo why >&2; exit 3',
    );
    await command.write(Buffer.from("some input"));
    command.end();
    expect(await command.exit).toEqual({ code: 3, reason: "" });
    expect(written).toEqual({ stdout: `${job}.0\nsome input`, stderr: "why\n" });
  });

  it("has a terminal that follows the size of its caller's terminal", async () => {
    const { command, written } = start("sh", { terminal: { rows: 24, columns: 80, type: "xterm" } });
    await command.write(Buffer.from("stty size; echo $TERM\r"));
    await mesh.until(() => written.stdout.includes("24 80\r\nxterm\r\n"), "the size of the terminal");
    command.resize({ rows: 50, columns: 132 });
    await mesh.until(async () => {
      await command.write(Buffer.from("stty size\r"));
      return written.stdout.includes("50 132\r\n");
    }, "the new size");
    await command.write(Buffer.from("exit 7\r"));
    expect(await command.exit).toEqual({ code: 7, reason: "" });
  });

  it("goes on through another daemon when the leader that it was called through is killed", async () => {
    const node = await nodeOf(job);
    const other = mesh.daemons.find(({ name }) => name !== node)?.name;
    if ((await mesh.leader()).name === node) await mesh.client.transferLeader(other);
    const leader = await mesh.leader();
    const client = await clientBy(leader.address);
    const { command, written } = start("cat", {}, client);
    let sent = "";
    const send = async (upTo: number): Promise<void> => {
      for (let number = sent.length / 8; number < upTo; number++) {
        const line = `${String(number).padStart(7, "0")}\n`;
        sent += line;
        await command.write(Buffer.from(line));
      }
    };
    await send(1_000);
    await mesh.until(() => written.stdout.length > 0, "the first output");
    await leader.kill();
    await send(2_000);
    command.end();
    expect(await command.exit).toEqual({ code: 0, reason: "" });
    expect(written.stdout === sent).toBe(true);
    client.close();
    await mesh.untilAnotherLeads(leader);
    await leader.start();
  });

  it("is found again after the daemon of its node has restarted", async () => {
    const { command, written } = start("read -r line; echo got $line");
    await mesh.until(() => commandsWith("/bin/sh\x00-c\x00read -r line").length > 0, "the command to run");
    const daemon = mesh.daemon(await nodeOf(job));
    await daemon.kill();
    await daemon.start();
    await command.write(Buffer.from("it\n"));
    expect(await command.exit).toEqual({ code: 0, reason: "" });
    expect(written.stdout).toBe("got it\n");
  });

  it("ends when its caller stops it, and the job goes on", async () => {
    const { command } = start("exec sleep 4242");
    await mesh.until(() => commandsWith("sleep\x004242").length > 0, "the command to run");
    command.stop();
    expect((await command.exit).code).toBe(143);
    expect((await mesh.client.job(job)).state).toBe("running");
  });

  it("ends with the attempt", async () => {
    const ends = await startJob();
    const { command } = start("exec sleep 4343", {}, mesh.client, ends);
    await mesh.until(() => commandsWith("sleep\x004343").length > 0, "the command to run");
    await mesh.client.cancel(ends);
    await mesh.client.wait(ends);
    expect(commandsWith("sleep\x004343")).toEqual([]);
    expect((await command.exit).reason).toBe(`attempt ${ends}.1 is over`);
  });

  it.skipIf(process.getuid?.() !== 0)("runs as the job's user (as root)", async () => {
    chmodSync(mesh.dir, 0o755);
    const others = await startJob({ runAs: "nobody" });
    const { command, written } = start("id -un; cat", {}, mesh.client, others);
    await command.write(Buffer.from("in"));
    command.end();
    expect(await command.exit).toEqual({ code: 0, reason: "" });
    expect(written).toEqual({ stdout: "nobody\nin", stderr: "" });
  });

  it("runs on each node of a job whose command runs only on the first", async () => {
    const id = await startJob({ nodeCount: 2 });
    for (const { node } of (await mesh.client.job(id)).attempts[0]?.parts ?? expect.unreachable()) {
      const { command, written } = start("printenv GPUMESH_NODE", { node }, mesh.client, id);
      await command.exit;
      expect(written.stdout).toBe(`${node}\n`);
    }
    await mesh.client.cancel(id);
  });

  it("runs directly on a node, even while the node's daemon restarts", async () => {
    const written = { stdout: "", stderr: "" };
    const command = mesh.client.execOnNode("n2", {
      commandLine: 'echo "[$GPUMESH_JOB_ID]"; read -r line; echo got $line',
      onOutput: async (stream, data) => void (written[stream] += Buffer.from(data).toString()),
    });
    await mesh.until(() => written.stdout === "[]\n", "the command to run");
    const daemon = mesh.daemon("n2");
    await daemon.kill();
    const onOutput = (): Promise<void> => Promise.resolve();
    const hasty = await connectMesh({ context: mesh.contextDir, retryForMs: 1_000 });
    const { exit } = hasty.execOnNode("n2", { commandLine: "true", onOutput });
    await expect(exit).rejects.toThrow("nothing listens at node n2");
    hasty.close();
    await daemon.start();
    await command.write(Buffer.from("it\n"));
    expect(await command.exit).toEqual({ code: 0, reason: "" });
    expect(written).toEqual({ stdout: "[]\ngot it\n", stderr: "" });
    expect(daemon.log()).toMatch(/admin runs "echo .*" on the node itself/);
    const unknown = mesh.client.execOnNode("n22", { commandLine: "true", onOutput });
    await expect(unknown.exit).rejects.toThrow("there is no node n22; did you mean n2?");
  });

  async function startJob(more: Readonly<Record<string, unknown>> = {}): Promise<number> {
    const customToolkitSettings = { commandLine: "sleep 600" };
    const id = await mesh.submit({ name: "busy", slotsPerNode: 1, customToolkitSettings, ...more });
    await mesh.inState(id, "running");
    return id;
  }

  async function nodeOf(id: number): Promise<string> {
    return (await mesh.client.job(id)).attempts.at(-1)?.parts[0]?.node ?? "";
  }

  /** A client that calls the daemon at this address first. */
  async function clientBy(address: string): Promise<Mesh> {
    const context = await readContext(mesh.contextDir);
    const others = context.addresses.filter((other) => other !== address);
    return connectMesh({ context: { ...context, addresses: [address, ...others] } });
  }

  function commandsWith(words: string): readonly number[] {
    return mesh.daemons.flatMap((daemon) =>
      daemon.processes().filter((pid) => commandOf(pid).startsWith(words)),
    );
  }

  /** Starts a command and collects its output. */
  function start(commandLine: string, options: Partial<ExecOptions> = {}, client = mesh.client, id = job) {
    const written = { stdout: "", stderr: "" };
    const command = client.exec(id, {
      commandLine,
      onOutput: async (stream, data) => void (written[stream] += Buffer.from(data).toString("latin1")),
      ...options,
    });
    return { command, written };
  }
});

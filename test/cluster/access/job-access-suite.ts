import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { connectMesh } from "../../../cli/client/client.ts";
import { findStacks } from "../../../cli/commands/job/stacks.ts";
import { freePort } from "../../../daemon/agent/testing/agent.fixture.ts";
import type { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";

/** Types a line as this user, in a project folder of their own. Returns the output, or the error output of a failure. */
export function typeAs(mesh: TestMesh, user: string, ...words: readonly string[]): Promise<string> {
  const cwd = join(mesh.dir, user, "project");
  mkdirSync(cwd, { recursive: true });
  writeFileSync(join(cwd, "author"), `${user}\n`);
  const env = { ...process.env, GPUMESH_CONTEXT: contextOf(mesh, user), HOME: join(mesh.dir, user) };
  return promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd, env }).then(
    ({ stdout }) => stdout,
    (error: unknown) => (error instanceof Error && "stderr" in error ? String(error.stderr) : String(error)),
  );
}

export function contextOf(mesh: TestMesh, user: string): string {
  return join(mesh.dir, user, "context");
}

export async function addUser(
  mesh: TestMesh,
  user: string,
  workspace: string,
  role: "contributor" | "owner" = "contributor",
): Promise<void> {
  const { token } = await mesh.client.setPerson(user, { role, workspace, login: true });
  expect(await typeAs(mesh, user, "login", token)).toContain(`Logged in as ${user}`);
}

/**
 * Ann and Amy work in one workspace, and Bob in another.
 *
 * @param flags for `gpumesh run`
 * @param serve a command line that answers `hello` on this port
 */
export function jobAccessSuite(
  mesh: () => TestMesh,
  flags: readonly string[],
  serve: (port: number) => string,
): void {
  const type = (user: string, ...words: readonly string[]) => typeAs(mesh(), user, ...words);
  const run = (user: string, ...words: readonly string[]) =>
    type(user, "run", "--slots", "0.5", "--upload", ...flags, ...words);
  let job: string;
  let port: number;

  beforeAll(async () => {
    await Promise.all([
      addUser(mesh(), "ann", "a"),
      addUser(mesh(), "amy", "a"),
      addUser(mesh(), "bob", "b"),
    ]);
    port = await freePort();
    job = (await run("ann", "-d", "--", serve(port))).trim();
    await mesh().inState(Number(job), "running");
    return () => mesh().client.cancel(Number(job), { now: true });
  });

  /** The server's answer, or the reason why there is none. */
  async function readPort(to: number, user = "ann"): Promise<string> {
    const client = await connectMesh({ context: contextOf(mesh(), user) });
    const failure = Promise.withResolvers<Error>();
    try {
      const { localPort } = await client.forward(Number(job), {
        port: to,
        localPort: 0,
        onFailure: failure.resolve,
      });
      return (await text(connect(localPort, "127.0.0.1"))) || (await failure.promise).message;
    } finally {
      client.close();
    }
  }

  it("only the submitter and operators run commands in a job, or read its stacks", async () => {
    const exec = ["job", "exec", job, "--", "cat", "author"];
    expect(await type("ann", ...exec)).toBe("ann\n");
    expect(await type("amy", ...exec)).toContain(`job ${job} belongs to ann`);
    expect(await type("bob", ...exec)).toContain("belongs to another workspace");
    const amy = await connectMesh({ context: contextOf(mesh(), "amy") });
    onTestFinished(() => amy.close());
    const running = await amy.job(Number(job));
    expect(await findStacks(amy, running)).toMatchObject([
      { stacks: "", problem: expect.stringContaining("belongs to ann") as string },
    ]);
    expect(await findStacks(mesh().client, running)).toMatchObject([{ problem: "" }]);
  });

  it("a forward reaches the job's server, and no other server of its node", async () => {
    await mesh().until(async () => (await readPort(port)) === "hello\n", "the job's server to answer");
    const other = createServer((socket) => socket.end("private")).listen(0, "127.0.0.1");
    onTestFinished(() => void other.close());
    await once(other, "listening");
    expect(await readPort((other.address() as AddressInfo).port)).toContain(`a process outside job ${job}`);
  });

  it("a colleague reaches a port only while the submitter exposes it", async () => {
    expect(await readPort(port, "amy")).toContain(`gpumesh job update ${job} --expose ${port}`);
    await type("ann", "job", "update", job, "--expose", `${port}`);
    expect(await readPort(port, "amy")).toBe("hello\n");
    expect(await readPort(port + 1, "amy")).toContain("belongs to ann");
    expect(await readPort(port, "bob")).toContain("another workspace");
    expect(await type("amy", "job", "exec", job, "--", "true")).toContain("belongs to ann");
    await type("ann", "job", "update", job, "--expose", "none");
    expect(await readPort(port, "amy")).toContain("belongs to ann");
  });

  it("without isolation, a forward through a contributor's job still reaches only that job", async () => {
    await mesh().client.configure({ userIsolation: false, ownJobsOnly: false });
    onTestFinished(() => mesh().client.configure({ userIsolation: true, ownJobsOnly: true }));
    const other = createServer((socket) => socket.end("private")).listen(0, "127.0.0.1");
    onTestFinished(() => void other.close());
    await once(other, "listening");
    expect(await readPort((other.address() as AddressInfo).port)).toContain(`a process outside job ${job}`);
    expect(await type("amy", "job", "update", job, "--expose", `${port}`)).toContain("only its submitter");
  });

  it("a colleague does not get the code by a rerun", async () => {
    expect(await type("amy", "job", "rerun", job)).toContain("runs code that ann uploaded");
  });

  it("another workspace cannot read, remove or replace a data set", async () => {
    const read = ["--data", "train", "--", "cat $GPUMESH_DATA_train/author"];
    await type("ann", "data", "put", "train", ".");
    expect(await run("bob", ...read)).toContain("no data set train");
    expect(await type("bob", "data", "remove", "train")).toContain("no data set");
    await type("bob", "data", "put", "train", ".");
    expect(await Promise.all([run("amy", ...read), run("bob", ...read)])).toEqual(["ann\n", "bob\n"]);
  });
}

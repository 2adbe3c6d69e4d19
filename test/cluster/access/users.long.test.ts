import { execFile } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import type { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  // Everybody may go through the folders above an installed data folder.
  const beforeStart = ({ folder }: TestDaemon): void => chmodSync(dirname(folder), 0o711);
  mesh = await TestMesh.start({ daemons: 2, slots: 1, beforeStart });
});
afterAll(() => mesh?.stop());

/** Types a line as somebody who has the credentials in this folder. Returns all that it prints. */
async function type(user: string, ...words: readonly string[]): Promise<string> {
  const env = { ...process.env, GPUMESH_CONTEXT: join(mesh.dir, user), HOME: join(mesh.dir, user) };
  try {
    return (await promisify(execFile)(process.execPath, [cliProgram, ...words], { env })).stdout;
  } catch (error) {
    return error instanceof Error && "stderr" in error ? String(error.stderr) : String(error);
  }
}

it("a user logs in with one line, may do what the role says, and nothing once the access has ended", async () => {
  const owner = mesh.contextDir.slice(mesh.dir.length + 1);
  const line = await type(owner, "user", "create", "ada", "--role", "reader");
  const words = line.trim().split(" ").slice(1);
  const folder = ["--context-dir", join(mesh.dir, "ada")];
  expect(await type("ada", ...words, ...folder)).toContain("Logged in as ada");
  expect(await type("eve", ...words, "--context-dir", join(mesh.dir, "eve"))).toContain(
    "already used this single-use token",
  );

  expect(await type("ada", "status")).toContain("2");
  const refused = await type("ada", "run", "--", "true");
  expect(refused).toContain("ada has the role reader, but this action needs the role contributor");
  expect(await type(owner, "user", "set", "ada", "--role", "contributor")).toBe("ada is contributor\n");
  await mesh.until(
    async () => !(await type("ada", "run", "--", "true")).includes("role"),
    "ada to run a job",
  );
  const { jobs } = await mesh.client.jobs();
  expect(jobs[0]?.submittedBy).toBe("ada");
  expect(await type("ada", "user", "create", "eve")).toContain("this action needs the role owner");
  expect(await type("ada", "node", "drain", "n1")).toContain("this action needs the role operator");
  expect(await type("ada", "node", "exec", "n1", "--", "true")).toContain("needs the role");

  expect(await type(owner, "user", "list")).toMatch(/ada +contributor/);
  const audit = await type(owner, "audit", "--user", "ada", "--since", "1h");
  expect(audit).toMatch(/ada +127\.\S+ +SubmitJob +job 1 +done\n/);
  expect(audit).toMatch(/ada +127\.\S+ +DrainNodes +nodes n1 +refused: ada has the role contributor/);
  expect(audit).toMatch(/ada +127\.\S+ +Tunnel +node n1 +refused: ada has the role contributor/);
  expect(await type("ada", "audit")).toContain("this action needs the role operator");

  await type(owner, "user", "remove", "ada");
  await mesh.until(async () => (await type("ada", "status")).includes("has ended"), "ada to be refused");
});

it("a contributor's commands have no rights on the machine", async () => {
  const owner = mesh.contextDir.slice(mesh.dir.length + 1);
  const line = await type(owner, "user", "create", "carl");
  await type("carl", ...line.trim().split(" ").slice(1), "--context-dir", join(mesh.dir, "carl"));

  const data = mesh.daemons[0]?.folder ?? "";
  const script = `set +e; id -un; cd '${data}' && cat daemon.json client/* identity/* raft/* 2>&1; ls raft 2>&1; true`;
  const seen = await type("carl", "run", "--", script);
  expect(seen.split("\n", 1)).toEqual(["carl"]);
  expect(seen.trim().split("\n").slice(1)).toSatisfy((lines: string[]) =>
    lines.every((line) => /Permission denied|No such file/.test(line)),
  );
  const asRoot = join(mesh.dir, "root.json");
  writeFileSync(asRoot, '{"name": "x", "runAs": "root", "customToolkitSettings": {"commandLine": "id"}}');
  expect(await type("carl", "job", "submit", asRoot)).toContain("carl may run jobs as the user carl");
  const owners = await mesh.submit({ customToolkitSettings: { commandLine: "sleep 60" } });
  await mesh.inState(owners, "running");
  expect(await type("carl", "job", "exec", String(owners), "--", "id")).toContain("needs the role operator");
  expect(await type("carl", "job", "cancel", String(owners))).toContain("own-jobs-only");
  await mesh.client.cancel(owners, { now: true });
});

it("login and credentials replace only credentials that the mesh refuses, also after a restart", async () => {
  const daemon = mesh.daemon("n2");
  const logIn = async (): Promise<string> => {
    const { token } = await mesh.client.setPerson("dora", { login: true });
    return type("laptop", "login", token, "--address", daemon.address);
  };
  const getCredentials = () => type("node", "credentials", "--name", "dora", "--data", daemon.folder);
  const readKey = () => readFileSync(join(mesh.dir, "node", "client.key"), "utf8");
  const untilSaid = (ask: () => Promise<string>, text: string) =>
    mesh.until(async () => (await ask()).includes(text), `the answer "${text}"`);
  await untilSaid(getCredentials, "has the new credentials");
  expect(await logIn()).toContain("Logged in as dora");
  const firstKey = readKey();
  expect(await getCredentials()).toContain("already has valid credentials");
  expect(await logIn()).toContain("already has valid credentials");

  await mesh.client.removePerson("dora");
  await untilSaid(getCredentials, "the user dora was removed");
  expect(await type("laptop", "status")).toMatch(/type the login command.*gpumesh user create dora/);
  expect(await logIn()).toContain("Logged in as dora");
  await untilSaid(() => type("laptop", "node", "list"), "STATE");

  await daemon.stop();
  expect(await getCredentials()).toContain("already has valid credentials");
  expect(readKey()).toBe(firstKey);
  await daemon.start();
  await untilSaid(getCredentials, "has the new credentials");
  await untilSaid(() => type("node", "node", "list"), "STATE");
});

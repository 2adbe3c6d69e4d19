import { execFile } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readContext } from "../../../cli/client/context.ts";
import { openDaemonChannel } from "../../../cli/client/daemon-channel.ts";
import { loadMesh } from "../../../proto/load.ts";
import { certificatesIn } from "../../../runtime/certificate-chain.ts";
import { makeInstalledLike } from "../../harness/installed-like.ts";
import { TestMesh } from "../../harness/test-mesh.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestDaemon } from "../../harness/test-daemon.ts";

let mesh: TestMesh;
let absent: TestDaemon | undefined;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 4, slots: 1, beforeStart: makeInstalledLike });
});
afterAll(async () => {
  await absent?.killNode();
  await absent?.removeTraces();
  await mesh?.stop();
});

const OWNER = "context";

/** Returns all that the program prints, and then its exit code. */
function run(program: string, words: readonly string[], env = process.env): Promise<string> {
  return new Promise((resolve) => {
    execFile(program, words, { env }, (error, stdout, stderr) =>
      resolve(`${stdout}${stderr}exit ${error?.code ?? 0}`),
    );
  });
}

function type(user: string, ...words: readonly string[]): Promise<string> {
  return run(process.execPath, [cliProgram, ...words], {
    ...process.env,
    GPUMESH_CONTEXT: join(mesh.dir, user),
  });
}

async function logIn(user: string): Promise<void> {
  const [token = ""] = /gpumesh1\/\S+/.exec(await type(OWNER, "user", "create", user)) ?? [];
  expect(await type(user, "login", token)).toContain(`Logged in as ${user}`);
}

/** Asks for a new certificate as the client does, and drops the reply. */
async function loseRenewal(user: string): Promise<void> {
  const context = await readContext(join(mesh.dir, user));
  const channel = openDaemonChannel(mesh.daemon("n4").address, context);
  const certificates = channel.of(loadMesh().Certificates);
  const renew = promisify(certificates.renew.bind(certificates));
  await renew({ certificate: context.certificate, willConfirm: true }).finally(() => channel.close());
}

const addressOf = (number: number): string => mesh.daemon("n1").address.replace(".1:", `.${number}:`);

function joinAs(number: number, token: string): Promise<string> {
  const name = `n${number}`;
  return type(
    `of-${name}`,
    "join",
    token,
    "--no-start",
    "--data",
    join(mesh.dir, name),
    "--name",
    name,
    "--advertise",
    addressOf(number),
  );
}

const trustedIn = (...folder: readonly string[]): number =>
  certificatesIn(readFileSync(join(mesh.dir, ...folder, "ca.pem"), "utf8")).length;

it(
  "replaces the key under a running job, although the leader dies in the middle",
  { timeout: 240_000 },
  async () => {
    await Promise.all([logIn("ada"), logIn("bob")]);
    expect(await joinAs(5, mesh.token)).toContain("exit 0");
    cpSync(mesh.contextDir, join(mesh.dir, "copy"), { recursive: true });
    const go = join(mesh.dir, "go");
    const submit = async (): Promise<number> => {
      const launch = {
        everyNode: { commandLine: `until test -e ${go}; do sleep 0.2; done; test "$KEY" = hunter2` },
      };
      // A slow machine may take longer than a lease to restart the leader.
      const job = { nodeCount: 4, secrets: { KEY: null }, onNodeLost: "wait", launch };
      const submitted = await mesh.client.submit(JSON.stringify(job), { secrets: { KEY: "hunter2" } });
      if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
      return submitted.jobId;
    };
    const [running, queued] = [await submit(), await submit()];
    await mesh.inState(running, "running");

    const leader = await mesh.leader();
    await mesh.until(() => mesh.client.beginCaRotation(1).then(Boolean, () => false), "all voters to answer");
    await leader.kill();
    await mesh.untilAnotherLeads(leader);
    await leader.start();
    await mesh.until(
      async () => (await mesh.client.caRotation()).pending.every(({ name }) => name !== leader.name),
      "the old leader to get its certificate",
    );
    await loseRenewal("ada");
    expect(await type(OWNER, "mesh", "rotate-ca")).toMatch(
      /new certificate: ada, .*node +n5 .*user +ada .*user +bob .*exit 1/s,
    );
    expect(await joinAs(6, mesh.token)).toContain("exit 0");
    await type("ada", "status");
    expect([trustedIn("ada"), trustedIn("n6", "identity")]).toEqual([2, 2]);

    expect(await type(OWNER, "mesh", "rotate-ca", "--force")).toMatch(
      /is retired.*Locked out: node n5, node n6, user bob\..*exit 0/s,
    );
    expect(await type("ada", "status")).toContain("exit 0");
    expect([trustedIn("ada"), ...mesh.daemons.map(({ name }) => trustedIn(name, "identity"))]).toEqual([
      1, 1, 1, 1, 1,
    ]);
    writeFileSync(go, "");
    for (const job of [running, queued]) expect((await mesh.succeeded(job)).attempts).toHaveLength(1);
  },
);

it("refuses users with a certificate of the old key, and names a way back that works", async () => {
  expect(await type("bob", "status")).toMatch(/replaced its CA key.*gpumesh user create bob\nexit 1/s);
  expect(await type("copy", "status")).toMatch(/replaced its CA key.*sudo gpumesh credentials\nexit 1/s);
  await logIn("bob");
  await type(
    "copy",
    "credentials",
    "--data",
    mesh.daemon("n4").folder,
    "--context-dir",
    join(mesh.dir, "copy"),
  );
  for (const user of ["bob", "copy"]) expect(await type(user, "status")).toContain("exit 0");
});

it("tells a node that missed the rotation, and admits machines only with a new token", async () => {
  absent = new TestDaemon({
    name: "n5",
    address: addressOf(5),
    folder: join(mesh.dir, "n5"),
    wrap: [],
    environment: {},
  });
  // It may exit before it is ready.
  await absent.start().catch(() => undefined);
  await mesh.until(() => absent?.log().includes("gpumesh node remove n5") === true, "n5 to log the way back");
  expect(await joinAs(7, mesh.token)).toContain("was revoked");
  expect(await joinAs(7, (await mesh.client.createJoinToken()).token)).toContain("exit 0");
});

it("serves HTTPS with a certificate of the new key", async () => {
  const { url } = await mesh.client.createApiToken("script", { role: "reader" });
  const words = ["-fsS", "--cacert", join(mesh.dir, "ada", "ca.pem"), `${url}/gpumesh.py`];
  await expect.poll(() => run("curl", words), { timeout: 30_000 }).toMatch(/exit 0$/);
});

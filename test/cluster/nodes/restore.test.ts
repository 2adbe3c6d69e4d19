import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestDaemon } from "../../harness/test-daemon.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const PASSPHRASE = "a long passphrase";

it("one backup restores a mesh twice after all voters' disks are wiped, and no job runs twice", async () => {
  const mesh = await TestMesh.start({
    daemons: 4,
    slots: 2,
    pool: (number) => (number === 4 ? "work" : "default"),
  });
  const { client, dir } = mesh;
  const worker = mesh.daemon("n4");
  const machine = (name: string, host: number): TestDaemon =>
    new TestDaemon({
      name,
      address: worker.address.replace(/\d+:/, `${host}:`),
      folder: join(dir, `host-${host}`),
      wrap: [],
      environment: {},
    });
  const [late, spare] = [machine("late", 5), machine("n1", 6)];
  onTestFinished(async () => {
    await Promise.all([late, spare].map(wipe));
    await mesh.stop();
  });
  const [file, passphraseFile, runsFile] = [join(dir, "backup"), join(dir, "passphrase"), join(dir, "runs")];
  const place = ({ folder, address }: TestDaemon) => ["--no-start", "--data", folder, "--advertise", address];
  const restore = (on: TestDaemon) =>
    on.attempt("restore", file, "--passphrase-file", passphraseFile, ...place(on));
  const runs = (): readonly string[] => readFileSync(runsFile, "utf8").trim().split("\n");
  const submit = (word: string, then = "true", more: object = {}): Promise<number> =>
    mesh.submit({
      pool: "work",
      slotsPerNode: 1,
      customToolkitSettings: { commandLine: `echo ${word} | tee -a ${runsFile}; ${then}` },
      ...more,
    });
  await client.setVote("n4", "barred");
  await mesh.until(
    async () => (await client.voters()).members.map(({ name }) => name).join() === "n1,n2,n3",
    "n4 to be a worker",
  );

  await client.setSecret("word", "secret");
  await client.setSecret("own", "-own", { personal: true });
  await client.setPerson("ada", { role: "reader" });
  const ended = await mesh.succeeded(await submit("ended"));
  const unfenced = await submit("unfenced", `exec env UNFENCED=${dir} sleep 900`, { onNodeLost: "wait" });
  await mesh.until(() => runs().includes("unfenced"), "the unfenced job to run");
  await client.drain(["n4"]);
  const queued = await submit("queued");
  writeFileSync(file, await client.backup(PASSPHRASE));
  writeFileSync(passphraseFile, `\uFEFF${PASSPHRASE}\r\n`);
  await client.resume(["n4"]);
  await mesh.succeeded(queued);
  let newest = (await mesh.succeeded(await submit("forgotten"))).id;
  await late.run("join", mesh.token, "--name", "late", "--context-dir", mesh.contextDir, ...place(late));
  await late.start();
  await mesh.until(() => existsSync(join(late.folder, "welcomed.json")), "the late node to register");

  expect((await restore(spare)).output).toContain("the mesh is running");
  expect(existsSync(spare.folder)).toBe(false);

  let voters = mesh.daemons.slice(0, 3);
  for (const voter of [mesh.daemon("n1"), spare]) {
    await Promise.all(voters.map(wipe));
    const { code, output } = await restore(voter);
    expect(code, output).toBe(0);
    expect(output).toContain("ada (reader)");
    await voter.start();
    voters = [voter];
    await mesh.until(
      async () => (await client.nodes().catch(() => [])).some(({ name }) => name === "late"),
      "the late node to return",
    );
    expect(await mesh.inState(unfenced, "queued")).toMatchObject({ heldBy: "mesh restore" });
    expect(worker.processesWith(`UNFENCED=${dir}`)).toEqual([]);
    expect((await client.why(queued)).summary).toContain("is held by mesh restore");
    expect(await client.job(ended.id)).toMatchObject({ specJson: ended.specJson, attempts: ended.attempts });
    expect(await mesh.log(ended.id)).toBe("ended\n");
    await client.resume(["n4"]);
    const { id } = await mesh.succeeded(
      await submit("$WORD$OWN", "true", { secrets: { WORD: { secret: "word" }, OWN: { secret: "own" } } }),
    );
    expect(id).toBeGreaterThan(newest);
    newest = id;
  }
  expect(runs()).toEqual(["ended", "unfenced", "queued", "forgotten", "secret-own", "secret-own"]);

  await client.releaseJob(queued);
  expect((await mesh.succeeded(queued)).attempts[0]?.number).toBeGreaterThan(1);
  await client.setVote("n4", "automatic");
  await mesh.until(async () => (await client.status()).voters.length === 3, "the workers to become voters");
}, 400_000);

async function wipe(daemon: TestDaemon): Promise<void> {
  await daemon.killNode();
  await daemon.removeTraces();
  rmSync(daemon.folder, { recursive: true, force: true });
}

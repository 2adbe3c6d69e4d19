import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

it("keeps an attempt's last save that no second node takes, and copies it later", async () => {
  const mesh = await TestMesh.start({ daemons: 2, pool: (number) => `n${number}` });
  onTestFinished(() => mesh.stop());
  const obstacle = join(mesh.daemon("n2").folder, "block-store");
  writeFileSync(obstacle, "");
  const id = await mesh.submit({ pool: "n1", checkpoint: "out", command: "echo weights >out/model" });
  expect((await mesh.succeeded(id)).checkpoint).toMatchObject({ bytes: 8, nodes: ["n1"] });
  rmSync(obstacle);
  await expect
    .poll(async () => (await mesh.client.job(id)).checkpoint?.nodes, { timeout: 60_000 })
    .toEqual(["n1", "n2"]);
});

it("keeps a gang's last save while the daemon of its first node restarts, and then that of its second", async () => {
  const mesh = await TestMesh.start({ daemons: 3 });
  onTestFinished(() => mesh.stop());
  // Each attempt saves when it has got SIGTERM and the test lets it.
  const commandLine = `me=$GPUMESH_NODE_INDEX; mark=${mesh.dir}/$GPUMESH_ATTEMPT.$me; cd out
    [ $GPUMESH_ATTEMPT != 3 ] || exec cat shard-0 shard-1
    trap 'touch $mark.told; until [ -e $mark.go ]; do sleep 0.1; done; echo $GPUMESH_ATTEMPT >>shard-$me; exit 0' TERM
    touch $mark.up; sleep 999 & wait`;
  const launch = { everyNode: { commandLine } };
  const id = await mesh.submit({ nodeCount: 2, checkpoint: "out", shared: false, launch });
  for (const away of [0, 1]) {
    const mark = (index: number, name: string): string => join(mesh.dir, `${away + 1}.${index}.${name}`);
    const both = (name: string) => mesh.until(() => [0, 1].every((n) => existsSync(mark(n, name))), name);
    await both("up");
    const { parts } = (await mesh.client.job(id)).attempts[away] ?? expect.unreachable();
    const daemon = (index: number) => mesh.daemon(parts[index]?.node ?? "");
    await mesh.client.requeueJob(id);
    await both("told");
    await daemon(away).kill();
    writeFileSync(mark(1 - away, "go"), "");
    const waits = `the last snapshot of attempt ${id}.${away + 1} waits`;
    await mesh.until(
      () =>
        daemon(1 - away)
          .log()
          .includes(waits),
      "the other node to miss it",
    );
    await daemon(away).start();
    writeFileSync(mark(away, "go"), "");
  }
  await mesh.succeeded(id);
  // Each of two ranks prints two shards.
  expect(await mesh.log(id)).toBe("1\n2\n".repeat(4));
});

it("starts the next job while the last save is copied, and ends the first only with two copies, across a restart", async () => {
  const mesh = await TestMesh.start({
    daemons: 3,
    slots: 1,
    pool: (number) => (number === 3 ? "default" : "store"),
  });
  onTestFinished(() => mesh.stop());
  const [worker, go] = [mesh.daemon("n3"), join(mesh.dir, "go")];
  await worker.stop();
  worker.configure({ transferLimit: 2 });
  await worker.start();
  const first = await mesh.submit({ checkpoint: "out", command: "head -c 40000000 /dev/urandom >out/model" });
  const next = await mesh.submit({ command: `until [ -e ${go} ]; do sleep 0.1; done` });
  await mesh.inState(next, "running");
  expect(await mesh.client.job(first)).toMatchObject({
    state: "terminating",
    attempts: [{ parts: [{ isReleased: true }] }],
  });

  await worker.kill();
  worker.configure({ transferLimit: 100 });
  await worker.start();
  expect((await mesh.succeeded(first)).checkpoint).toMatchObject({ bytes: 40_000_000, copies: 2 });
  writeFileSync(go, "");
  expect((await mesh.succeeded(next)).attempts).toHaveLength(1);
});

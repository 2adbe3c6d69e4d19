import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

// So young an attempt waits only briefly for a lost node. Beside other suites a restart can take longer.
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

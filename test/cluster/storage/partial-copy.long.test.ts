// Needs: root
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

const TRAIN = `if [ -e out/last.pt ]; then echo "step $(cat out/last.pt), beside: $(ls | grep -c shard)"; exit; fi
head -c 120M /dev/urandom >shard.tar; echo 15 >out/last.pt; touch $GPUMESH_CHECKPOINT_MARK; sleep 600`;

it("a save outlives its node, although the data beside it do not fit on the others", async () => {
  const disks: string[] = [];
  const mesh = await TestMesh.start({
    daemons: 3,
    beforeStart: (daemon) => {
      if (daemon.name === "n2") return;
      const disk = join(daemon.folder, "nvme");
      disks.push(disk);
      mkdirSync(disk);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=100m,mode=755", "none", disk]);
      daemon.configure({ scratch: disk });
    },
  });
  onTestFinished(async () => {
    await Promise.all(mesh.daemons.map((daemon) => daemon.killNode()));
    spawnSync("umount", ["--lazy", ...disks]);
    await mesh.stop();
  });
  const only = { only: ["n2"] };
  const job = await mesh.submit({
    command: TRAIN,
    checkpoint: "out",
    failFast: false,
    nodeNames: only,
    nodeTimeout: "1s",
  });
  await expect
    .poll(async () => (await mesh.client.job(job)).checkpoint)
    .toMatchObject({
      declared: true,
      copies: 1,
      nodes: ["n2"],
      partialNodes: expect.arrayContaining([expect.stringMatching(/n[13]/)]),
    });

  await mesh.daemon("n2").killNode();
  await expect.poll(async () => (await mesh.client.job(job)).checkpoint?.lostNodes).toEqual(["n2"]);
  await mesh.client.cancel(job);
  await mesh.inState(job, "cancelled");
  const next = await mesh.submit({
    command: TRAIN,
    checkpoint: "out",
    failFast: false,
    resumeFrom: String(job),
  });
  const { warning } = await mesh.succeeded(next);
  expect(await mesh.log(next)).toContain("step 15, beside: 0");
  expect(warning).toContain("without the files beside out");
}, 240_000);

// Needs: python
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";

/** This program needs a longer grace period than a failed gang gets. */
const SAVER = `
import signal, sys, time
def save(*_):
    print("saving", flush=True)
    time.sleep(6)
    print("saved", flush=True)
    sys.exit(0)
signal.signal(signal.SIGTERM, save)
print("ready", flush=True)
while True: time.sleep(0.1)
`;

/** Rank 0 saves its work quickly, rank 1 takes half a minute, and rank 2 fails when both are ready. */
const FAILING = `
import os, signal, sys, time
rank = int(os.environ["RANK"])
def save(*_):
    time.sleep(0.2 if rank == 0 else 30)
    print("rank", rank, "has saved", flush=True)
    sys.exit(0)
if rank < 2: signal.signal(signal.SIGTERM, save)
open(f"ready-{rank}", "w").close()
while rank < 2 or not (os.path.exists("ready-0") and os.path.exists("ready-1")): time.sleep(0.1)
sys.exit(3)
`;

describe("a job that is told to stop", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.start({ daemons: 1, slots: 8 });
    writeFileSync(join(mesh.dir, "save.py"), SAVER);
  });
  afterAll(() => mesh?.stop());

  const submit = (properties: Readonly<Record<string, unknown>>): Promise<number> =>
    mesh.submit({
      name: "saver",
      slotsPerNode: 1,
      customToolkitSettings: { commandLine: `python3 ${join(mesh.dir, "save.py")}` },
      ...properties,
    });
  const says = async (id: number, word: string): Promise<void> => {
    await mesh.inState(id, word === "ready" ? "running" : "terminating");
    await mesh.until(async () => (await mesh.log(id)).includes(word), `job ${id} to say ${word}`);
  };

  it("saves its work when it is cancelled, at its time limit, and before its deadline", async () => {
    const deadline = Math.floor(Date.now() / 1_000) * 1_000 + 40_000;
    const [cancelled, limited, due] = [
      await submit({}),
      await submit({ constraints: { maxWallClockTime: "PT3S" } }),
      await submit({ deadline: new Date(deadline).toISOString().replace(".000", "") }),
    ];
    await says(cancelled, "ready");
    await mesh.client.cancel(cancelled);
    const ended = await Promise.all([cancelled, limited, due].map((id) => mesh.client.wait(id)));
    expect(ended.map(({ state, exitCode }) => [state, exitCode])).toEqual([
      ["cancelled", 0],
      ["failed", 124],
      ["failed", 124],
    ]);
    for (const { id } of ended) expect(await mesh.log(id)).toBe("ready\nsaving\nsaved\n");
    expect(ended[2]?.endedAtMs).toBeLessThan(deadline);
  });

  it("has a short time after one of its ranks has failed", async () => {
    writeFileSync(join(mesh.dir, "fail.py"), FAILING);
    const { exitCode, id } = await mesh.client.wait(
      await mesh.submit({
        name: "failing",
        slotsPerNode: 3,
        pyTorchSettings: { pythonScriptFilePath: join(mesh.dir, "fail.py"), processCount: 3 },
      }),
    );
    expect(exitCode).toBe(3);
    expect(await mesh.log(id)).toBe("rank 0 has saved\n");
  });

  it("is killed at once with `now`, even while it saves its work, and so are all tasks of an array", async () => {
    const [one, array] = [await submit({}), await submit({ array: "0-1" })];
    const { jobs: members } = await mesh.client.jobs({ array });
    const jobs = [one, ...members.map(({ id }) => id)];
    for (const id of jobs) await says(id, "ready");
    await mesh.client.cancel(array);
    for (const { id } of members) await says(id, "saving");
    for (const id of [one, array]) await mesh.client.cancel(id, { now: true });
    for (const id of jobs) {
      expect(await mesh.client.wait(id)).toMatchObject({ state: "cancelled" });
      expect(await mesh.log(id)).toBe(id === one ? "ready\n" : "ready\nsaving\n");
    }
  });

  it("goes on saving its work while the daemon restarts", async () => {
    const id = await submit({});
    await says(id, "ready");
    await mesh.client.cancel(id);
    await says(id, "saving");
    await mesh.daemon("n1").kill();
    await mesh.daemon("n1").start();
    expect(await mesh.client.wait(id)).toMatchObject({ state: "cancelled" });
    expect(await mesh.log(id)).toBe("ready\nsaving\nsaved\n");
  });
});

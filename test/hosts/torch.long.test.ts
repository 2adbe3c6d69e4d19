// Needs: root, network namespaces, torch
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { repositoryRoot, SYSTEM_PYTHON } from "../machine.ts";
import { startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

const examples = join(repositoryRoot, "examples");

/**
 * Trains in step with the other ranks until the file exists. Continues from the step that was saved last. Each
 * attempt prints that step and its number of ranks.
 */
const training = `
import os, sys, time, torch, torch.distributed as dist
saved, finish = sys.argv[1:]
dist.init_process_group("gloo")
step = torch.tensor([int(open(saved).read()) if os.path.exists(saved) else 0])
dist.broadcast(step, 0)
print("attempt", os.environ["GPUMESH_ATTEMPT"], "of", dist.get_world_size(), "begins at", step.item(), flush=True)
done = torch.zeros(1)
while not done.item():
    done.fill_(os.path.exists(finish))
    dist.all_reduce(done, dist.ReduceOp.MIN)
    step += 1
    if dist.get_rank() == 0:
        open(saved + ".new", "w").write(str(step.item()))
        os.rename(saved + ".new", saved)
    time.sleep(0.05)
`;

describe("PyTorch on five hosts", () => {
  let on: MeshOnHosts;
  beforeAll(async () => {
    on = await startOnHosts(5, 1);
  });
  afterAll(() => on?.stop());

  it("connects its ranks over gloo with Batch AI's recipe", async () => {
    const text = readFileSync(join(examples, "pytorch-gloo/job.json"), "utf8");
    const job = JSON.parse(text.replace("all_reduce.py", `${examples}/pytorch-gloo/$&`)) as {
      readonly properties: Readonly<Record<string, unknown>>;
    };
    const id = await on.mesh.submit({ ...job, properties: { ...job.properties, nodeCount: 4 } });
    await on.mesh.succeeded(id);
    const lines = (await on.mesh.log(id)).trimEnd().split("\n");
    expect(lines).toHaveLength(12);
    expect(lines.every((line) => line.endsWith("sum 10"))).toBe(true);
  });

  /** Starts `training` with torchrun. Each job has its own files. */
  async function train(
    name: string,
    more: object,
  ): Promise<{ readonly id: number; readonly finish: string }> {
    const [script, saved, finish] = ["train.py", `${name}-saved`, `${name}-finish`].map((file) =>
      join(on.mesh.dir, file),
    ) as [string, string, string];
    writeFileSync(script, training);
    const launch = { torchrun: { script, arguments: `${saved} ${finish}`, interpreter: SYSTEM_PYTHON } };
    const id = await on.mesh.submit({ name, slotsPerNode: 1, launch, ...more });
    return { id, finish };
  }

  /** Resolves once all ranks of the attempt have started, with the step at which they start. */
  async function begun(id: number, attempt: number, ranks: number): Promise<number> {
    const beginning = `attempt ${attempt} of ${ranks} begins at `;
    let lines: readonly string[] = [];
    await on.mesh.until(async () => {
      const { state, attempts } = await on.mesh.client.job(id);
      if (state !== "running" || attempts.length !== attempt) return false;
      lines = (await on.mesh.log(id)).split("\n").filter((line) => line.startsWith(beginning));
      return lines.length === ranks;
    }, `${ranks} ranks of attempt ${attempt}`);
    expect(new Set(lines).size).toBe(1);
    return Number(lines[0]?.slice(beginning.length));
  }

  /** Cuts off the host of the job's fourth part. The leader then waits for it as long as the attempt has run. */
  async function loseOne(id: number): Promise<string> {
    const lost = (await on.mesh.client.job(id)).attempts[0]?.parts[3]?.node ?? "";
    const number = Number(lost.slice(1));
    for (const other of [1, 2, 3, 4, 5].filter((each) => each !== number)) {
      on.hosts.cut(number, other);
      on.hosts.cut(other, number);
    }
    const hasRestarted = async (): Promise<boolean> => (await on.mesh.client.job(id)).attempts.length > 1;
    await on.mesh.until(hasRestarted, "a second attempt", 120_000);
    return lost;
  }

  it("continues with torchrun on another host after one is lost", async () => {
    const { id, finish } = await train("replaced", { nodeCount: 4 });
    expect(await begun(id, 1, 4)).toBe(0);
    const lost = await loseOne(id);
    expect(await begun(id, 2, 4)).toBeGreaterThan(0);
    writeFileSync(finish, "");
    const { attempts } = await on.mesh.succeeded(id);
    expect(attempts[1]?.parts.map(({ node }) => node)).not.toContain(lost);
    on.hosts.heal();
    await on.mesh.untilWhole();
  });

  it("continues with torchrun on fewer hosts after one is lost, and on all of them once it is back", async () => {
    const nodes = { nodeCount: 5, minNodeCount: 3, moveUpAfter: "PT1S" };
    const { id, finish } = await train("elastic", nodes);
    expect(await begun(id, 1, 5)).toBe(0);
    await loseOne(id);
    const second = await begun(id, 2, 4);
    expect(second).toBeGreaterThan(0);
    const { reason } = await on.mesh.client.job(id);
    expect(reason).toMatch(/^after .*, moves to a preferred alternative when one has capacity$/);
    on.hosts.heal();
    expect(await begun(id, 3, 5)).toBeGreaterThan(second);
    writeFileSync(finish, "");
    const { attempts } = await on.mesh.succeeded(id);
    expect(attempts[1]).toMatchObject({ outcome: "moved", reason: "an earlier alternative has room for it" });
  });
});

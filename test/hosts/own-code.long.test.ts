// Needs: root, network namespaces, torch
import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SYSTEM_PYTHON } from "../machine.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { alone, startOnHosts, type MeshOnHosts } from "./mesh-on-hosts.ts";

/** Fits a line to points. Each rank has its own points, so a wrong sum over the ranks gives another line. */
const train = `
import torch, torch.distributed as dist
from fitting import rate
dist.init_process_group("gloo")
rank, ranks = dist.get_rank(), dist.get_world_size()
x = torch.arange(rank, 30, ranks, dtype=torch.float) / 30
model = torch.zeros(2, requires_grad=True)
for step in range(400):
    loss = ((model[0] * x + model[1] - (3 * x + 1)) ** 2).sum()
    gradient, = torch.autograd.grad(loss, model)
    dist.all_reduce(gradient)
    with torch.no_grad():
        model -= rate * gradient / 30
if rank == 0:
    torch.save(model, "model.pt")
    print("trained on", ranks, "nodes")
`;

const files = {
  "train.py": train,
  "requirements.txt": "./fitting\n",
  "fitting/setup.py":
    "from setuptools import setup\nsetup(name='fitting', version='1.0', packages=['fitting'])\n",
  "fitting/fitting/__init__.py": "rate = 0.3\n",
};

describe("a checkout that no host has", () => {
  let on: MeshOnHosts;
  let home: string;
  const gpumesh = async (
    ...words: readonly string[]
  ): Promise<{ readonly stdout: string; readonly stderr: string }> =>
    promisify(execFile)(process.execPath, [cliProgram, ...words], {
      cwd: join(home, "project"),
      env: { ...process.env, GPUMESH_CONTEXT: on.mesh.contextDir },
    });

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), "gpumesh-home-"));
    for (const [name, text] of Object.entries(files)) {
      const path = join(home, "project", name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    execFileSync("git", ["init", "-q"], { cwd: join(home, "project") });
    on = await startOnHosts(3, 1, {
      wrap: (hosts, number) => [...hosts.wrap(number), ...alone(home)],
    });
  });
  afterAll(async () => {
    await on?.stop();
    rmSync(home, { recursive: true, force: true });
  });

  const setup = "pip install --no-index --no-build-isolation -r requirements.txt";

  it("trains on three hosts with the packages that it needs, and its model comes back", async () => {
    const first = await gpumesh("run", "--nodes", "3", "--setup", setup, "--", "torchrun", "train.py");
    expect(first.stdout).toContain("trained on 3 nodes");
    await gpumesh("job", "files", "get", "1", "model.pt", "--to", "results");
    const show = "import sys, torch; print([round(x, 2) for x in torch.load(sys.argv[1]).tolist()])";
    const model = join(home, "project/results/model.pt");
    expect(execFileSync(SYSTEM_PYTHON, ["-c", show, model], { encoding: "utf8" })).toBe("[3.0, 1.0]\n");
  });

  it("uses the same set-up again until a file changes that it reads", async () => {
    const second = await gpumesh("run", "--setup", setup, "--", "torchrun", "train.py");
    expect(second.stdout).toContain("trained on 1 nodes");
    const before = await gpumesh("job", "logs", "2", "--command", "setup-0");
    expect(before.stdout).toContain("job 1 has set up the same on this node\n");
    writeFileSync(join(home, "project/requirements.txt"), "./fitting\n./nowhere\n");
    const failed = await gpumesh("run", "--setup", setup, "--", "torchrun", "train.py").catch(
      (error: unknown) => error as { readonly stderr: string },
    );
    expect(failed.stderr).toMatch(/the set-up of the job's code ended with exit code 1: ERROR: .*nowhere/);
    const after = await gpumesh("job", "logs", "3");
    expect(after.stderr).toContain("nowhere");
  });
});

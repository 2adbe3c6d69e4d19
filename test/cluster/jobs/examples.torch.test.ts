// Needs: torch
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { repositoryRoot } from "../../machine.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();

const examples = join(repositoryRoot, "examples");

describe("the examples for PyTorch, run for real", () => {
  it.each(["job.yaml", "job.json"])("pytorch-gloo/%s", async (file) => {
    const lines = await linesOf(`pytorch-gloo/${file}`);
    expect(lines).toEqual(
      [0, 1].flatMap((rank) => [0, 1, 2].map((round) => `rank ${rank} round ${round}: sum 3`)),
    );
  });

  it("pytorch-gloo, with the backend of Batch AI that PyTorch no longer has", async () => {
    const lines = await linesOf("pytorch-gloo/job.json", ['"Gloo"', '"TCP"']);
    expect(lines).toContain("rank 1 round 2: sum 3");
  });

  it("torchrun: every rank finds the same line, with two ranks on each node", async () => {
    const lines = await linesOf("torchrun/job.yaml", [
      "script: train.py",
      "script: train.py\n    processesPerNode: 2",
    ]);
    expect(lines.filter((line) => line.startsWith("epoch"))).toHaveLength(3);
    expect(lines.filter((line) => line.startsWith("rank"))).toEqual(
      [0, 1, 2, 3].map((rank) => `rank ${rank} of 4: y = 3.00 x + 1.00`),
    );
  });

  /** The lines that the example prints on this machine, sorted. */
  async function linesOf(
    path: string,
    ...changes: readonly (readonly [from: string, to: string])[]
  ): Promise<readonly string[]> {
    let text = readFileSync(join(examples, path), "utf8");
    for (const [from, to] of changes) {
      if (!text.includes(from)) throw new Error(`${path} does not say ${from}`);
      text = text.replace(from, to);
    }
    const submitted = await mesh.client.submit(text.replace(/\w+\.py/, join(examples, path, "../$&")));
    if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
    await mesh.succeeded(submitted.jobId);
    return (await mesh.log(submitted.jobId)).trimEnd().split("\n").toSorted();
  }
});

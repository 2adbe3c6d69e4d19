import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { jobDocument } from "../../../cli/commands/submit/run.ts";
import { SYSTEM_PYTHON } from "../../machine.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/**
 * The real launchers, which neither apt nor npm has. Each variable has the PYTHONPATH for one launcher: a checkout, and
 * the packages that it imports. Debian 12's PyTorch works with Accelerate up to 1.15 (its folder `src`) and with
 * DeepSpeed 0.14.
 */
const sources = { accelerate: "ACCELERATE_SOURCE", deepspeed: "DEEPSPEED_SOURCE" } as const;
const script = join(import.meta.dirname, "../../harness/jobs/one_group.py");

describe.each(["accelerate", "deepspeed"] as const)("%s", (launcher) => {
  const variable = sources[launcher];
  const source = process.env[variable];
  const where = source === undefined ? `: skipped, because ${variable} is not set` : "";

  describe.skipIf(source === undefined)(`started by its own launcher${where}`, () => {
    let mesh: TestMesh;
    beforeAll(async () => {
      mesh = await TestMesh.start({ daemons: 2, slots: 2 });
    });
    afterAll(() => mesh?.stop());

    it.each([
      [2, 1],
      [2, 2],
      [1, 2],
      [1, 1],
    ])("puts all processes into one group: %i nodes with %i each", async (nodes, processesPerNode) => {
      const interpreter = join(mesh.dir, "python3");
      // Accelerate passes "0" to torchrun if it gets no value. PyTorch 1 does not understand that under Python 3.11.
      const words = `[ "$2" != accelerate.commands.launch ] || { shift 2; set -- -m accelerate.commands.launch --tee 9:0 "$@"; }`;
      writeFileSync(interpreter, `#!/bin/sh\n${words}\nexec ${SYSTEM_PYTHON} "$@"\n`, { mode: 0o755 });
      const program = { script, arguments: launcher, interpreter, processesPerNode };
      expect(await saidBy({ nodeCount: nodes, launch: { [launcher]: program } })).toEqual(
        groupOf(nodes, processesPerNode),
      );
    });

    it("does so too if `gpumesh run` starts it with options", async () => {
      const lines = {
        accelerate: "python3 -m accelerate.commands.launch --tee 9:0 --num_processes 4",
        deepspeed: "deepspeed --num_gpus 2",
      };
      const words = [...lines[launcher].split(" "), script, launcher];
      expect(await saidBy(jobDocument({ nodes: "2" }, words))).toEqual(groupOf(2, 2));
    });

    async function saidBy(document: Readonly<Record<string, unknown>>): Promise<readonly string[]> {
      const environmentVariables = { PATH: "/usr/bin:$PATH", PYTHONPATH: source, OMP_NUM_THREADS: "1" };
      const id = await mesh.submit({ ...document, environmentVariables });
      // On a busy machine, loading these tools alone takes a minute.
      await mesh.client.wait(id);
      await mesh.succeeded(id);
      const lines = (await mesh.log(id)).split("\n");
      return lines.filter((line) => line.startsWith("rank")).toSorted();
    }
  });
});

function groupOf(nodes: number, processesPerNode: number): readonly string[] {
  const size = nodes * processesPerNode;
  return Array.from({ length: size }, (_, rank) => {
    const node = Math.floor(rank / processesPerNode) + 1;
    return `rank ${rank} of ${size} on n${node} sum ${(size * (size + 1)) / 2}`;
  });
}

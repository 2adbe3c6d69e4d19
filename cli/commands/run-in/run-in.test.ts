import { execFileSync } from "node:child_process";
import { afterEach, beforeEach, expect, it } from "vitest";
import { resolve } from "../../../jobfile/resolve.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { DETACHED_SHELL_START } from "../../../model/job/preemption.ts";
import { TestBench } from "../../cli.fixture.ts";
import { gateLine, planLine } from "./node-line.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

const plain = resolve({ customToolkitSettings: { commandLine: "true" } });
const code = { id: "1".repeat(64), bytes: 1, nodes: ["n"] };
const shell = {
  toolkit: { kind: "customToolkit", commandLine: DETACHED_SHELL_START },
  workingDirectory: null,
} as const;

it.each<[string, Partial<JobSpec>, string]>([
  ["--gpus 2 -- true", shell, "does not take --gpus: give it to gpumesh shell -d"],
  ["--array 0-9 -- true", shell, "does not take --array: leave out"],
  ["--env PATH -- true", shell, "does not take a secret"],
  ["--env HF_TOKEN=made-up -- true", shell, "takes no secrets"],
  ["-- true", {}, "job 7 is no detached shell"],
  ["-- true", { ...shell, code, copiedFrom: "/other" }, "First cd /other"],
  ["-- true", shell, "has started in an empty folder: add --upload"],
  ["--upload -- true", { ...shell, workingDirectory: "/nfs" }, "runs in place, in /nfs"],
  ["-- torchrun --nnodes 2 train.py", shell, "7 has 1 node"],
])("refuses %s, before it runs anything (%#)", async (words, spec, why) => {
  const attempts = [{ parts: [{ node: "n" }] }];
  await bench.serve({
    GetJob: (_, reply) =>
      reply(null, { id: 7, state: "running", specJson: JSON.stringify({ ...plain, ...spec }), attempts }),
  });
  expect(await bench.run(["run", "--in", "7", ...words.split(" ")])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(why),
  });
});

it.each([
  [
    "torchrun --master_port 1 train.py",
    { commandLine: expect.stringContaining("'torchrun train.py'"), onlyFirstNode: false },
  ],
  [
    "deepspeed --num_gpus 2 a.py",
    { commandLine: expect.stringContaining("deepspeed.launcher"), processesPerNode: 2 },
  ],
  ["mpirun python a.py", { onlyFirstNode: true }],
])("starts %s as a job does", (line, planned) => {
  expect(planLine(line, [])).toMatchObject(planned);
});

function runGated(env: NodeJS.ProcessEnv, input: string): string {
  const { commandLine } = planLine('echo "$TEXT"; cat', [{ name: "TEXT", value: "$(date) 'a' ${OWN}" }]);
  return execFileSync("/bin/sh", ["-c", gateLine(commandLine, "")], {
    env,
    input,
    stdio: "pipe",
    encoding: "utf8",
  });
}

it("expands only variables in --env, and passes on the input behind the gate", () => {
  expect(runGated({ OWN: "own" }, "\ninput")).toBe("$(date) 'a' own\ninput");
});

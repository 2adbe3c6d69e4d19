import { expect, it } from "vitest";
import { parseJobFile } from "../../jobfile/parse-job-file.ts";
import { resolve } from "../../jobfile/resolve.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { DETACHED_SHELL_START } from "../../model/job/preemption.ts";
import { SHELL_UNUSED } from "../../model/job/shells.ts";
import { withKeptCopy } from "./kept-copy.ts";

function admit(commandLine: string, earlier: Partial<JobSpec> = {}, format = 11): JobSpec {
  const parsed = parseJobFile(JSON.stringify({ checkpoint: "out", customToolkitSettings: { commandLine } }));
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  const code = { id: "a".repeat(64), bytes: 1, nodes: ["a"] };
  return withKeptCopy({ mesh: { format } } as never, { ...resolve(parsed.job), code, ...earlier });
}

it("a job restarts on a fresh copy until it has saved, and so does its rerun", () => {
  const spec = admit("python train.py");
  expect(spec).toMatchObject({ keepsCopy: true, restartsFresh: true });
  expect(admit("python train.py", spec)).toEqual(spec);
});

it.each([
  ["a batch script", () => admit('exec "$GPUMESH_DIR/slurm/batch" train.sh')],
  ["a detached shell", () => admit(`${DETACHED_SHELL_START}idle=0`)],
  ["a shell in a terminal", () => admit(`read -r why || why="${SHELL_UNUSED}"`)],
  ["a job that saves on notice", () => admit("python train.py", { savesOnNotice: true })],
  ["a job with onPreempt", () => admit("python train.py", { onPreempt: "./save" })],
  ["a rerun that adds that promise", () => admit("train", { ...admit("train"), savesOnNotice: true })],
  ["the rerun of a job of 0.9.0", () => admit("python train.py", { keepsCopy: true })],
  ["a job in a mesh whose upgrade is not finished", () => admit("python train.py", {}, 10)],
])("%s keeps all its files from its start", (_, make) => {
  expect(make().keepsCopy).toBe(true);
  expect(make()).not.toHaveProperty("restartsFresh");
});

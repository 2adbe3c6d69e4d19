import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { launchers } from "../../../cli/commands/submit/launchers.ts";
import { parseJobDocument, parseJobFile } from "../../../scheduler/jobfile/parse-job-file.ts";
import { toJobSpec } from "../../../scheduler/jobfile/to-job-spec.ts";
import type { Toolkit } from "../../../scheduler/model/job/toolkit.ts";
import { repositoryRoot } from "../../machine.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

const folder = join(repositoryRoot, "examples");
const standIns = join(import.meta.dirname, "../../harness/stand-ins/frameworks");

/**
 * These examples run with their real frameworks in other tests. The one in a container needs an image from the network.
 */
const elsewhere = ["container", "mpi-training", "plain-training", "pytorch-gloo", "torchrun"];

/**
 * The least number of lines that each example prints, and the framework that is missing here because neither apt nor
 * npm has it.
 */
const examples: Readonly<Record<string, readonly [lines: number, lacks?: string]>> = {
  accelerate: [2, "Accelerate"],
  caffe: [1, "Caffe"],
  caffe2: [2, "Caffe2"],
  chainer: [8, "Chainer"],
  cntk: [8, "CNTK"],
  "custom-toolkit": [3],
  deepspeed: [2, "DeepSpeed"],
  "every-node": [2],
  "hello-mpi": [4],
  horovod: [8, "Horovod"],
  jax: [2, "JAX"],
  ray: [2, "Ray"],
  tensorflow: [2, "TensorFlow"],
  "tensorflow-ps": [2, "TensorFlow"],
};

describe("the examples", () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    const lacking = new Set(Object.values(examples).flatMap(([, lacks]) => lacks ?? []));
    console.info(`Missing frameworks, of which only the call is tested: ${[...lacking].join(", ")}`);
    mesh = await TestMesh.start({ daemons: 2, slots: 4 });
  });
  afterAll(() => mesh?.stop());

  it("all run, and together use every launcher", () => {
    const withoutJobs = new Set(["README.md", "demo.sh", "monitoring", "providers"]);
    const names = readdirSync(folder).filter((name) => !withoutJobs.has(name));
    expect(names.toSorted()).toEqual([...Object.keys(examples), ...elsewhere].toSorted());
    const shown = names.map((name) => launcherOf(parseJobFile(textOf(name))));
    for (const { name, jobFile } of launchers())
      expect(shown, name).toContain(launcherOf(parseJobDocument({ nodeCount: 2, ...jobFile })));
  });

  it.each(Object.entries(examples))("%s", async (name, [count, lacks]) => {
    const path = lacks === undefined ? "" : `environmentVariables: { PATH: "${standIns}:$PATH" }\n`;
    const submitted = await mesh.client.submit(`${textOf(name)}${path}`);
    if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
    await mesh.succeeded(submitted.jobId);
    const lines = (await mesh.log(submitted.jobId)).trimEnd().split("\n");
    // A server may end with the job before it has printed anything.
    expect(lines.length).toBeGreaterThanOrEqual(count);
    if (lacks !== undefined) expect(lines.join("\n")).toMatch(/^(?:python3|caffe) .*\.(?:py|prototxt)/m);
  });
});

/** The example's job file, changed for this machine without GPUs. */
function textOf(name: string): string {
  const text = readFileSync(join(folder, name, "job.yaml"), "utf8");
  return text.replaceAll("/opt/gpumesh-examples", folder).replace("gpusPerNode", "slotsPerNode");
}

/** The part of a job that identifies its launcher. */
function launcherOf(parsed: ReturnType<typeof parseJobFile>): string {
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  const toolkit: Toolkit = toJobSpec(parsed.job).toolkit;
  return toolkit.kind === "tensorFlow" && toolkit.serverCount > 0 ? "parameter servers" : toolkit.kind;
}

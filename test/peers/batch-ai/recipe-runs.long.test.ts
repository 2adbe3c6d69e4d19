// Needs: python, shared data
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "../fake-nvidia-smi.ts";
import { samplePath } from "../nvidia-smi/samples.ts";
import { layoutPath, readRecipe, RECIPES } from "./recipes.ts";

/** The programs that the recipes call. */
const programs = ["python3", "cntk", "bash", "apt", "pip"];
const recorder = join(import.meta.dirname, "recorder.sh");
const mpi = join(import.meta.dirname, "../../harness/stand-ins/open-mpi-5");

let folder = "";
let mesh: TestMesh;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "gm-recipes-"));
  await writeFakeNvidiaSmi(folder, { xml: samplePath("xml/nvidia-k8stest-hw-qx-gb200.xml") });
  const PATH = `${folder}:${process.env["PATH"] ?? ""}`;
  mesh = await TestMesh.start({ daemons: 2, slots: 4, environment: () => ({ PATH }) });
});
afterAll(async () => {
  await mesh?.stop();
  rmSync(folder, { recursive: true, force: true });
});

it.each(RECIPES)("%s makes the same calls on each node as in Batch AI", async (recipe) => {
  const bin = join(folder, "bin");
  rmSync(bin, { recursive: true, force: true });
  mkdirSync(bin);
  for (const program of programs) symlinkSync(recorder, join(bin, program));

  const { properties } = JSON.parse(readRecipe(recipe)) as { properties: Record<string, unknown> };
  // Azure's volumes and the images are not available here. In the images, the interpreter is called python.
  const { mountVolumes: _, containerSettings: __, ...rest } = properties;
  const environmentVariables = [{ name: "PATH", value: `${bin}:${mpi}:$PATH` }];
  const id = await mesh.submit({ properties: { ...rest, environmentVariables } });
  const expected = callsIn(readFileSync(layoutPath(recipe), "utf8").replaceAll("'python'", "'python3'"));
  const records = () => readdirSync(bin).filter((name) => name.startsWith("record-"));
  await mesh.until(() => records().length >= expected.length, `${expected.length} calls`);
  writeFileSync(join(bin, "finish"), "");
  await mesh.succeeded(id);
  expect(
    records()
      .map((name) => readCall(join(bin, name)))
      .toSorted(),
  ).toEqual(expected);
});

/** A call as text: the command, the node with the names of its output files, and the variables that Batch AI set. */
function describeCall(command: string, place: string, variables: readonly string[]): string {
  return [command, place, ...variables.toSorted()].join("\n");
}

/**
 * The calls of a layout, with command lines as a shell expands them. The layout lists the command of mpirun with its
 * ranks.
 */
function callsIn(layout: string): readonly string[] {
  const [shared = "", ...processes] = layout.trimEnd().split("\n\n");
  return processes
    .filter((process) => !process.startsWith("mpirun "))
    .flatMap((process) => {
      const [title = "", line = "", ...own] = process.split("\n").map((text) => text.trim());
      const variables = [...shared.split("\n"), ...own];
      const values = new Map(variables.map((text) => text.split(/=(.*)/s, 2) as [string, string]));
      values.set("GPUMESH_ATTEMPT_DIR", "JOB");
      const expanded = line
        .replaceAll(/['"]/g, "")
        .replaceAll(/\$(\w+)/g, (_, name: string) => values.get(name) ?? "");
      const place = title.replace(/^.* on /, "");
      return expanded.split("; ").map((command) => describeCall(command, place, variables));
    })
    .toSorted();
}

/** Reads a call that the recorder has written, and replaces values of this run by those of the layout. */
function readCall(record: string): string {
  const read = (name: string, end: string): readonly string[] =>
    readFileSync(join(record, name), "utf8").split(end).slice(0, -1);
  const [, program = "", ...words] = read("arguments", "\0");
  const environment = read("environment", "\0");
  const valueOf = (name: string): string =>
    environment.find((text) => text.startsWith(`${name}=`))?.slice(name.length + 1) ?? "";
  expect(read("cwd", "\n")).toEqual([valueOf("AZ_BATCHAI_JOB_WORK_DIR")]);

  const node = Number(valueOf("GPUMESH_NODE_INDEX")) + 4;
  const [stdout, stderr] = ["stdout", "stderr"].map((stream) =>
    findLogs(`${stream} of ${basename(record)}`).join(" and "),
  );
  // These nodes share the ports of one machine, so TensorFlow gets others than Batch AI's.
  const addresses = [valueOf("AZ_BATCHAI_PS_HOSTS"), valueOf("AZ_BATCHAI_WORKER_HOSTS")]
    .flatMap((list) => list.split(","))
    .filter((address) => address !== "");
  const hosts = addresses.map((address) => address.replace(/:\d+$/, ""));
  const call = describeCall(
    [basename(program), ...words].join(" "),
    `10.0.0.${node}: ${stdout}, ${stderr}`,
    environment.filter((text) => /^(AZ_|TF_|CUDA_VISIBLE)/.test(text)),
  );
  const names: readonly (readonly [string, string])[] = [
    [valueOf("GPUMESH_ATTEMPT_DIR"), "JOB"],
    // Launchers get the same folder by a short path.
    [dirname(valueOf("AZ_BATCHAI_MPI_HOST_FILE")), "JOB"],
    [`/default/default/${valueOf("GPUMESH_JOB_ID")}/`, "/default/default/1/"],
    [`AZ_BATCH_NODE_ID=${valueOf("GPUMESH_NODE")}`, `AZ_BATCH_NODE_ID=10.0.0.${node}`],
    [`job_prep-${valueOf("GPUMESH_NODE")}.`, `job_prep-10.0.0.${node}.`],
    [`:${valueOf("MASTER_PORT")}`, ":29400"],
    ...addresses.map((address, index) => {
      const earlier = hosts.slice(0, index).filter((host) => host === hosts[index]);
      return [address, `${hosts[index]}:${2_222 + earlier.length}`] as const;
    }),
    ...valueOf("GPUMESH_HOST_LIST")
      .split(",")
      .map((host, index) => [host, `10.0.0.${index + 4}`] as const),
    ...valueOf("NVIDIA_VISIBLE_DEVICES")
      .split(",")
      .map((uuid, index) => [uuid, `GPU-${index}`] as const),
  ];
  return names.reduce((text, [from, to]) => text.replaceAll(from, to), call);
}

/** The names of the log files, on any node, that have this line. */
function findLogs(line: string): readonly string[] {
  // Second copies of results arrive meanwhile, in folders that are then renamed.
  const paths = globSync(join(mesh.dir, "**/std{out,err}*.txt"), {
    exclude: (path) => /(?:^|\/)contents$/.test(path),
  });
  const found = paths.filter((path) => readFileSync(path, "utf8").includes(line));
  return [...new Set(found.map((path) => basename(path)))];
}

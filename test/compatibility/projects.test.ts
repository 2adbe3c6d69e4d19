// Needs: root, torch, compatibility
import { execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { COMPATIBILITY_PREFIXES, SYSTEM_PYTHON } from "../machine.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { recordRow } from "./table.ts";

const BIN = `${COMPATIBILITY_PREFIXES.get("projects")}/bin`;
const RUN = `${process.execPath} ${cliProgram} run --slots 1`;
const FILES = {
  "pyproject.toml": '[project]\nname = "p"\nversion = "1"\n',
  "pixi.toml":
    '[workspace]\nname = "p"\nchannels = []\nplatforms = ["linux-64", "linux-aarch64"]\n[activation.env]\nDATA = "a b"\n',
  ".gitignore": ".venv\n.pixi\n",
  "train.py":
    'import os, sys, torch.distributed as d\nd.init_process_group("gloo")\nprint(d.get_world_size(), "ranks", sys.prefix, os.getenv("DATA"))\n',
};
const VENV = `${SYSTEM_PYTHON} -m venv --without-pip --system-site-packages .venv && . .venv/bin/activate`;
const TRAIN = "-m torch.distributed.run train.py";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 1 });
});
afterAll(() => mesh?.stop());

/** Runs the line in a new project, whose path is PROJECT in the output. */
async function type(line: string): Promise<string> {
  const cwd = mkdtempSync(join(mesh.dir, "project-"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const env = { PATH: `/usr/bin:${BIN}`, HOME: mesh.dir, GPUMESH_CONTEXT: mesh.contextDir };
  const { stdout, stderr } = await promisify(execFile)("sh", ["-c", line], { cwd, env });
  return (stdout + stderr).replaceAll(cwd, "PROJECT");
}

it.each(["uv", "Poetry"])("%s runs in the uploaded environment on two nodes", async (name) => {
  const tool = `${BIN}/${name.toLowerCase()}`;
  expect(await type(`${VENV} && ${RUN} --nodes 2 --upload-env -- ${tool} run python ${TRAIN}`)).toContain(
    "2 ranks PROJECT/.venv",
  );
  await recordRow(
    name,
    await type(`${tool} --version`),
    "its `run` with torchrun on two nodes, in an uploaded environment",
  );
});

it("pixi's variables reach two nodes, from the command and from the active environment", async () => {
  const [run, train] = [`${RUN} --nodes 2 --upload`, `${SYSTEM_PYTHON} ${TRAIN}`];
  expect(await type(`${run} -- ${BIN}/pixi run -e default ${train}`)).toContain("2 ranks /usr a b");
  const active = "pixi install && mkdir .pixi/envs/default/bin && pixi run";
  expect(await type(`${active} ${run} -- ${train}`)).toContain("2 ranks /usr a b");
  expect(await type(`${active} ${RUN} --env DATA=own -- printenv DATA`)).toMatch(/^own$/m);
  await recordRow(
    "pixi",
    await type("pixi --version"),
    "its `run` with torchrun on two nodes; `[activation.env]`",
  );
});

it("a manifest above the uploaded folder is named", async () => {
  expect(await type(`mkdir sub && cd sub && ${RUN} --upload -- ${BIN}/uv --version`)).toContain(
    "warning: uv needs PROJECT/pyproject.toml",
  );
});

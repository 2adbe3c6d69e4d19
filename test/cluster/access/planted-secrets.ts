import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { connectMesh } from "../../../cli/client/client.ts";
import { cliProgram } from "../../../package/programs.fixture.ts";
import type { TestMesh } from "../../harness/test-mesh.ts";
import { contextOf } from "./job-access-suite.ts";

/** The user whose secrets are searched for. */
export const PLANTER = "ann";

/** Prints the variable of this name in two writes and beside a metric, and fails with it. */
const LEAK_SCRIPT = `value=$(printenv "$1")
printf %.9s "$value"; printf '%s\\n' "\${value#?????????}"
echo "step 1 loss 0.5 $value"
echo "RuntimeError: cannot log in with $value" >&2
exit 1
`;

/** A user's shell, in a project of its own. */
export class Shell {
  readonly #mesh: TestMesh;
  readonly #user: string;
  readonly folder: string;

  constructor(mesh: TestMesh, user: string) {
    this.#mesh = mesh;
    this.#user = user;
    this.folder = join(mesh.dir, user, randomBytes(4).toString("hex"));
    mkdirSync(this.folder, { recursive: true });
    this.write("leak.sh", LEAK_SCRIPT);
  }

  write(name: string, content: string): this {
    writeFileSync(join(this.folder, name), content);
    return this;
  }

  /** Runs a line in which `gpumesh` is the CLI. Returns its output, and throws if it fails. */
  async type(line: string): Promise<string> {
    const home = join(this.#mesh.dir, this.#user);
    const env = { PATH: process.env["PATH"], HOME: home, GPUMESH_CONTEXT: contextOf(this.#mesh, this.#user) };
    const script = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }; set -e; ${line}`;
    return (await promisify(execFile)("bash", ["-c", script], { cwd: this.folder, env })).stdout.trim();
  }
}

interface Planting {
  readonly value: string;
  readonly shell: Shell;
  readonly mesh: TestMesh;
}

const SMALL = "--gpus 0 --upload";
const RUN = `gpumesh run -d ${SMALL}`;
const SUBMIT = "gpumesh job submit --upload job.yaml";
const LEAK = "-- sh leak.sh VALUE";

function writeJob(shell: Shell, more: object): Shell {
  return shell.write("job.yaml", JSON.stringify({ gpus: 0, command: "sh leak.sh VALUE", ...more }));
}

/** Each way gives the value to a job of PLANTER, which prints it and fails with it. */
export const WAYS_INTO_JOBS: Readonly<Record<string, (planting: Planting) => Promise<unknown>>> = {
  "--secret": ({ value, shell }) => shell.type(`VALUE=${value} ${RUN} --secret VALUE ${LEAK}`),
  "--env NAME": ({ value, shell }) => shell.type(`VALUE=${value} ${RUN} --env VALUE ${LEAK}`),
  "--env with a credential's name": ({ value, shell }) =>
    shell.type(`${RUN} --env HF_TOKEN=${value} -- sh leak.sh HF_TOKEN`),
  "--env with a reference": ({ value, shell }) =>
    shell.type(`MINE=${value} ${RUN} --env 'VALUE=\${MINE}' ${LEAK}`),
  "--env-file": ({ value, shell }) =>
    shell.write("my.env", `VALUE=${value}\n`).type(`${RUN} --env-file my.env ${LEAK}`),
  "a job file's secret": ({ value, shell }) => writeJob(shell, { secrets: { VALUE: value } }).type(SUBMIT),
  "a job file's reference": ({ value, shell }) =>
    writeJob(shell, { env: { VALUE: `\${MINE}` } }).type(`MINE=${value} ${SUBMIT}`),
  "a part of a variable": ({ value, shell }) =>
    writeJob(shell, {
      env: { AUTH: "Bearer ${MINE}" },
      command: "VALUE=${AUTH#Bearer } sh leak.sh VALUE",
    }).type(`MINE=${value} ${SUBMIT}`),
  "a secret with a reference for the node": ({ value, shell }) =>
    shell.write("my.env", `VALUE=${value}/\${GPUMESH_JOB_ID}\n`).type(`${RUN} --env-file my.env ${LEAK}`),
  "a job preparation": ({ value, shell }) =>
    writeJob(shell, { secrets: { VALUE: value }, jobPreparation: { commandLine: "sh leak.sh VALUE" } }).type(
      SUBMIT,
    ),
  "a credential's name through the API": async ({ value, mesh }) => {
    const client = await connectMesh({ context: contextOf(mesh, PLANTER) });
    const job = { gpus: 0, env: { DB_PASSWORD: value }, command: 'echo "Error: $DB_PASSWORD" >&2; exit 1' };
    await client.submit(JSON.stringify(job)).finally(() => client.close());
  },
  "an array": ({ value, shell }) => shell.type(`VALUE=${value} ${RUN} --array 0-1 --secret VALUE ${LEAK}`),
  "a sweep": ({ value, shell }) =>
    shell.type(`VALUE=${value} ${RUN} --param k=1 --secret VALUE ${LEAK} '{k}'`),
  "a sweep with a credential's name": ({ value, shell }) =>
    shell.type(`${RUN} --param k=1 --env API_KEY=${value} -- sh leak.sh API_KEY '{k}'`),
  "a map": ({ value, shell }) =>
    shell.type(`VALUE=${value} gpumesh map -d ${SMALL} --over '*.sh' --secret VALUE ${LEAK} '{items}'`),
  "the shell of sbatch": ({ value, shell }) =>
    shell
      .write("job.sbatch", "#!/bin/bash\nsh leak.sh WANDB_API_KEY\n")
      .type(`WANDB_API_KEY=${value} gpumesh slurm sbatch --upload job.sbatch`),
  "a batch script's env file": ({ value, shell }) =>
    shell
      .write("job.sh", "#!/bin/bash\n#SBATCH -n 1\nsh leak.sh VALUE\n")
      .write("my.env", `VALUE=${value}\n`)
      .type("gpumesh job submit --upload --env-file my.env job.sh"),
  "a rerun": ({ value, shell }) =>
    shell.type(`job=$(VALUE=old ${RUN} --secret VALUE ${LEAK}); gpumesh job wait $job || true
      gpumesh job rerun $job --env VALUE=${value}`),
  "an update": ({ value, shell }) =>
    shell.type(`job=$(VALUE=old ${RUN} --begin 1h --secret VALUE ${LEAK})
      trap "gpumesh job update $job --begin now" EXIT
      gpumesh job update $job --env VALUE=${value}`),
  "a personal secret": ({ value, shell }) =>
    writeJob(shell, { secrets: { VALUE: { secret: "anns-own" } } }).type(
      `echo ${value} | gpumesh secret set anns-own; ${SUBMIT}`,
    ),
  "a secret of the mesh that has since been replaced": async ({ value, shell, mesh }) => {
    await mesh.client.setSecret("replaced", value);
    const job = await writeJob(shell, { secrets: { VALUE: { secret: "replaced" } } }).type(SUBMIT);
    await mesh.client.wait(Number(job));
    await mesh.client.setSecret("replaced", "another value");
  },
};

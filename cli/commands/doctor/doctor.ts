import type { Command } from "commander";
import type { Finding } from "../../../model/node/finding.ts";
import { present, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";

interface DoctorOptions {
  readonly machine?: boolean;
  readonly data?: string;
}

interface Diagnosis {
  readonly findings: readonly (Omit<Finding, "grade"> & { readonly grade: string })[];
  readonly checked: readonly string[];
  /** How many findings were left out. */
  readonly more?: number;
}

const TIMEOUTS = { answered: 10, unanswered: 3 };

/** `gpumesh doctor` */
export function addDoctorCommand(program: Command, bind: Bind): void {
  const command = program
    .command("doctor")
    .description("diagnose the mesh, or this machine if it has no credentials")
    .option("--machine", "this machine and its node, also if it has credentials")
    .option("--data <dir>", "the data folder of the node, for --machine");
  bind<DoctorOptions>(command, async (cli, options) => {
    const isMesh = options.machine !== true && options.data === undefined && (await hasContext(cli, options));
    const diagnosis = isMesh ? await meshFindings(cli, options) : await machineFindings(options);
    await present(cli, options, diagnosis, () => describe(diagnosis, isMesh ? "the mesh" : "this machine"));
    const grades = new Set(diagnosis.findings.map(({ grade }) => grade));
    return grades.has("error") ? EXIT.failed : grades.has("warning") ? EXIT.warned : EXIT.ok;
  });
}

async function hasContext(cli: Cli, { context }: GlobalOptions): Promise<boolean> {
  if (context !== undefined) return true;
  const { existsSync } = await import("node:fs");
  const { contextFolder } = await import("../../client/context.ts");
  return existsSync(`${contextFolder(context, cli.environment)}/context.json`);
}

async function meshFindings(cli: Cli, options: GlobalOptions): Promise<Diagnosis> {
  try {
    return await withMesh(cli, options, (mesh) => mesh.findings(), TIMEOUTS);
  } catch (error) {
    if (!(error instanceof Error && error.name === "MeshUnreachable")) throw error;
    const [what = "", ...more] = error.message.split("\n");
    const cure = `${more.at(-1) ?? ""} For details, run on a node: sudo gpumesh doctor --machine`;
    const tried = more.slice(0, -1).map((line) => line.trim());
    const why = "you cannot submit or change anything from here";
    return { findings: [{ grade: "error", what: `${what} ${tried.join("; ")}`, why, cure }], checked: [] };
  }
}

async function machineFindings({ data }: DoctorOptions): Promise<Diagnosis> {
  const { askMachine } = await import("./ask-machine.ts");
  const { findings } = await askMachine(data);
  return { findings, checked: ["disk", "clock", "kernel", "GPU driver", "the daemon or its port"] };
}

function describe({ findings, checked, more = 0 }: Diagnosis, subject: string): string {
  const blocks = findings.map(
    ({ grade, what, why, cure }) =>
      `${grade.padEnd(7)}  ${visible(what)}\n         so ${visible(why)}\n         what to do: ${visible(cure)}\n\n`,
  );
  const isFine = findings.every(({ grade }) => grade === "note");
  if (more > 0) blocks.push(`${more} more findings are not shown.\n`);
  const except = findings.length === 0 ? "" : " beyond the notes above";
  return `${blocks.join("")}${isFine ? `Found no current problem in ${subject}${except}. Checked: ${visible(checked.join(", "))}.\n` : ""}`;
}

import type { Command } from "commander";
import type { Finding } from "../../../scheduler/model/node/finding.ts";
import { present, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { visible } from "../../output/visible.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";

interface DoctorOptions {
  readonly machine?: boolean;
  readonly data?: string;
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
    const findings = isMesh ? await meshFindings(cli, options) : await machineFindings(options);
    await present(cli, options, { findings }, () => describe(findings, isMesh ? "the mesh" : "this machine"));
    const grades = new Set(findings.map(({ grade }) => grade));
    return grades.has("error") ? EXIT.failed : grades.has("warning") ? EXIT.warned : EXIT.ok;
  });
}

async function hasContext(cli: Cli, { context }: GlobalOptions): Promise<boolean> {
  if (context !== undefined) return true;
  const { existsSync } = await import("node:fs");
  const { contextFolder } = await import("../../client/context.ts");
  return existsSync(`${contextFolder(context, cli.environment)}/context.json`);
}

async function meshFindings(cli: Cli, options: GlobalOptions): Promise<readonly Finding[]> {
  const { examineMesh } = await import("../../../scheduler/explain/examine-mesh.ts");
  try {
    return await withMesh(
      cli,
      options,
      async (mesh) => {
        const [status, nodes, voters] = await Promise.all([mesh.status(), mesh.nodes(), mesh.voters()]);
        const storage = await mesh.storage().catch((error: unknown) => {
          // An older leader keeps no catalogue.
          if (hasErrorCode(error, "UNIMPLEMENTED")) return { atRisk: [] };
          throw error;
        });
        return examineMesh({ status, nodes, voters, storage });
      },
      TIMEOUTS,
    );
  } catch (error) {
    if (!(error instanceof Error && error.name === "MeshUnreachable")) throw error;
    const [what = "", ...more] = error.message.split("\n");
    const cure = `${more.at(-1) ?? ""} On a machine of the mesh, sudo gpumesh doctor --machine says more.`;
    const tried = more.slice(0, -1).map((line) => line.trim());
    return [
      { grade: "error", what: `${what} ${tried.join("; ")}`, why: "it takes no jobs and no changes", cure },
    ];
  }
}

async function machineFindings({ data }: DoctorOptions): Promise<readonly Finding[]> {
  const { askMachine } = await import("./ask-machine.ts");
  return (await askMachine(data)).findings;
}

function describe(findings: readonly Finding[], subject: string): string {
  const blocks = findings.map(
    ({ grade, what, why, cure }) =>
      `${grade.padEnd(7)}  ${visible(what)}\n         so ${visible(why)}\n         what to do: ${visible(cure)}\n\n`,
  );
  const isFine = findings.every(({ grade }) => grade === "note");
  return `${blocks.join("")}${isFine ? `Nothing is wrong with ${subject}.\n` : ""}`;
}

import { z } from "zod";
import { findingSchema } from "../../../model/node/finding.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { outputOfDaemonProgram } from "../daemon-program.ts";

const machineSchema = z.looseObject({ findings: z.array(findingSchema), log: z.string().optional() });

/**
 * Has the daemon's program check this machine, because it knows what a node needs.
 *
 * @param isWhole also with versions, settings and the end of the daemon's log
 */
export async function askMachine(
  data: string | undefined,
  isWhole = false,
): Promise<z.infer<typeof machineSchema>> {
  const words = [...(data === undefined ? [] : [`--data=${data}`]), ...(isWhole ? ["--whole"] : [])];
  const { exitCode, output } = await outputOfDaemonProgram(["doctor", ...words]);
  if (exitCode !== 0) throw new CliError("this machine could not be checked", EXIT.failed);
  return machineSchema.parse(JSON.parse(output));
}

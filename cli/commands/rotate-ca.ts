import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import type { CaRotation__Output as CaRotation } from "../../proto/gen/gpumesh/v1/CaRotation.ts";
import { note, present, requireOwnProcess, withMesh, type Bind, type Cli } from "../cli.ts";
import type { Mesh } from "../client/client.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { spanOf } from "./time-flags.ts";

const POLL_MS = 250;

interface RotateOptions {
  readonly status?: true;
  readonly force?: true;
  readonly wait: string;
}

/** `gpumesh mesh rotate-ca` */
export function addRotateCaCommand(group: Command, bind: Bind): void {
  const command = group
    .command("rotate-ca")
    .description("replace the key of the mesh's certificate authority while jobs run")
    .option("--status", "only show which nodes, users and tokens still depend on the old key")
    .option("--force", "retire the old key even if that locks out users, API tokens or lost nodes")
    .option("--wait <duration>", "how long to wait for nodes that are up", "2m");
  bind<RotateOptions>(command, async (cli, options) => {
    const { status = false, force = false } = options;
    if (status && force) throw new CliError("give --status or --force, not both", EXIT.usage);
    const waitMs = spanOf("--wait", options.wait);
    if (!status) requireOwnProcess(cli);
    return withMesh(cli, options, async (mesh) => {
      const rotation = await (status ? mesh.caRotation() : rotate(cli, mesh, force, waitMs));
      await present(cli, options, rotation, () => describe(rotation));
      if (status) return EXIT.ok;
      if (isUnderWay(rotation)) {
        const orForce =
          rotation.stage === "rotating" && !force
            ? ". Or add --force to finish now: users, API tokens and nodes that still use the old key lose access"
            : "";
        throw new CliError(
          `the rotation is not finished. After these steps, run "gpumesh mesh rotate-ca" again${orForce}`,
          EXIT.failed,
        );
      }
      note(cli, "Older backups hold the old key; take a new backup: gpumesh mesh backup FILE");
      return EXIT.ok;
    });
  });
}

/** Begins a rotation unless one is under way, and takes it as far as it can go. */
async function rotate(cli: Cli, mesh: Mesh, force: boolean, waitMs: number): Promise<CaRotation> {
  const deadline = performance.now() + waitMs;
  const afterNodes = async (): Promise<CaRotation> => {
    while (waitsForNodes(await mesh.caRotation()) && performance.now() < deadline) await sleep(POLL_MS);
    // The last reply may have made this client renew its own certificate.
    return mesh.caRotation();
  };
  const before = await mesh.caRotation();
  if (!isUnderWay(before)) {
    await mesh.beginCaRotation(before.number + 1);
    note(cli, "The mesh has a new CA key. Nodes are getting new certificates.");
  }
  const rotation = await afterNodes();
  const { number, stage, pending } = rotation;
  if (stage !== "rotating" || (pending.length > 0 && !force)) return rotation;
  if (pending.some(({ kind, name }) => kind === "user" && name === mesh.user))
    throw new CliError(
      "finishing the rotation would lock you out: your own certificate was not renewed. Run the command again with a context folder that you own and can write to",
      EXIT.failed,
    );
  await mesh.finishCaRotation(number, { force });
  if (pending.length > 0)
    note(cli, `Locked out: ${pending.map(({ kind, name }) => `${kind} ${name}`).join(", ")}.`);
  return afterNodes();
}

function waitsForNodes({ pending }: CaRotation): boolean {
  return pending.some(({ automatic }) => automatic);
}

function isUnderWay(rotation: CaRotation): boolean {
  return rotation.stage === "rotating" || waitsForNodes(rotation);
}

function describe({ stage, sinceMs, pending, certifiedUsers }: CaRotation): string {
  if (stage === "none") return "The mesh's CA key has never been rotated.\n";
  const rows = pending.map(({ kind, name, advice }) => [kind, name, advice]);
  return [
    stage === "rotating"
      ? `Both CA keys are trusted since ${instant(sinceMs)}.\n`
      : `The old CA key is retired since ${instant(sinceMs)}.\n`,
    `Users who got a new certificate: ${certifiedUsers.join(", ") || "none"}.\n`,
    rows.length === 0 ? "" : `\n${table(["PENDING", "NAME", "NEXT STEP"], rows, Infinity)}`,
  ].join("");
}

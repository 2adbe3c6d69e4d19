import type { JobSpec } from "../../../model/job/job.ts";
import { isDetachedShell } from "../../../model/job/preemption.ts";
import { requireOwnProcess, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { hasEnded } from "../../client/has-ended.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { checkOneJob, jobNamed } from "../job/choice/job-words.ts";
import { reportStateChanges } from "../job/report-state.ts";
import { filesOfFolder } from "../submit/code/files-of-folder.ts";
import { BYTES_MAX, checkCodeSize } from "../submit/code/send-code.ts";
import { variablesOfOptions } from "../submit/common-options.ts";
import { attributeOf, flagOf } from "../submit/declare-options.ts";
import { namedPaths } from "../submit/folder-of-files.ts";
import { JOB_OPTIONS } from "../submit/option-table.ts";
import type { RunFlags } from "../submit/run.ts";
import { NodeCommands } from "./node-commands.ts";
import { gateLine, planLine, type NodeLine } from "./node-line.ts";
import { sendChanges } from "./send-changes.ts";
import { findShellFolder, readUploadOptions } from "./shell-folder.ts";

const TAKEN = new Set(["in", "env", "upload", "followLinks", "everyNode"]);

/** `gpumesh run --in`. Returns the exit code of the node that has failed first, or 0. */
export async function runInShell(
  cli: Cli,
  options: RunFlags & GlobalOptions,
  word: string,
  typed: string,
): Promise<number> {
  refuseOtherOptions(options, word);
  checkOneJob(word);
  const line = planLine(typed, variablesOfOptions(options));
  requireOwnProcess(cli);
  return withMesh(cli, options, async (mesh) => {
    const { job, spec } = await findShell(cli, mesh, word);
    const nodes = job.attempts.at(-1)?.parts.map(({ node }) => node) ?? [];
    checkNodeCount(line, word, nodes.length);
    const { path: folder, subfolder } = findShellFolder(cli, word, spec, options);
    const commands = new NodeCommands(cli, mesh, job.id);
    return commands.stopAtFailure(async () => {
      const sent =
        folder !== null &&
        sendChanges(cli, {
          folder,
          shell: word,
          subfolder,
          list: () => listFolder(folder, spec, options, subfolder === "" ? namedPaths(typed, folder) : []),
          nodes: spec.sharedWorkingDirectory ? nodes.slice(0, 1) : nodes,
          exec: (how) => commands.exec(how),
        });
      const launch = commands.prepare(line.onlyFirstNode ? nodes.slice(0, 1) : nodes, {
        commandLine: gateLine(line.commandLine, subfolder),
        launcher: { processesPerNode: line.processesPerNode },
      });
      await sent;
      return launch();
    });
  });
}

function refuseOtherOptions(options: RunFlags, word: string): void {
  const other = JOB_OPTIONS.find((one) => attributeOf(one) in options && !TAKEN.has(attributeOf(one)));
  if (other === undefined) return;
  // `--env NAME` has become a secret by now.
  const flag = attributeOf(other) === "secret" ? "a secret" : flagOf(other);
  const cure =
    other.without?.shell === undefined && flag !== "--detach"
      ? "give it to gpumesh shell -d"
      : "leave out one of the two";
  const terminal = options.pty ? `; for a terminal: gpumesh job exec ${word}` : "";
  throw new CliError(`--in starts no job, so it does not take ${flag}: ${cure}${terminal}`, EXIT.usage);
}

/** Waits for a shell that has not started yet. */
async function findShell(cli: Cli, mesh: Mesh, word: string): Promise<{ job: Job; spec: JobSpec }> {
  const isRunning = ({ state }: Job): boolean => state === "running";
  const found = await mesh.job(await jobNamed(mesh, word));
  const spec = JSON.parse(found.specJson) as JobSpec;
  if (found.removedAtMs === 0 && !isDetachedShell(spec))
    throw new CliError(
      `job ${word} is no detached shell, and --in would change its files. To start one: gpumesh shell -d --name dev. To run a command beside the job: gpumesh job exec ${word}`,
      EXIT.usage,
    );
  const job =
    isRunning(found) || hasEnded(found)
      ? found
      : await reportStateChanges(cli, mesh, found.id, new AbortController().signal, isRunning);
  if (isRunning(job)) return { job, spec };
  throw new CliError(
    `the shell ${word} has ended (${job.state}). To start a new one: gpumesh shell -d --name ${job.name}`,
    EXIT.failed,
  );
}

function checkNodeCount({ nodes }: NodeLine, word: string, count: number): void {
  const [fewest = count, most = fewest] = nodes?.count.split(":").map(Number) ?? [];
  if (nodes !== undefined && (count < fewest || count > most))
    throw new CliError(
      `${nodes.option} is ${nodes.count}, but ${word} has ${count} ${count === 1 ? "node" : "nodes"}: leave that option out`,
      EXIT.usage,
    );
}

function listFolder(folder: string, spec: JobSpec, { followLinks }: RunFlags, named: readonly string[]) {
  const options = { ...readUploadOptions(spec), ...(followLinks && { followLinks }), named };
  const listing = filesOfFolder(folder, { ...options, bytesMax: BYTES_MAX });
  checkCodeSize(folder, listing);
  return listing;
}

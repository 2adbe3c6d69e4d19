import { execFile } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { scriptPath } from "./scripts.ts";

export const CPUS_PER_NODE = 4;
export const GPUS_PER_NODE = 2;

const SCRIPT_MS_MAX = 120_000;
const POLL_MS = 500;
const ENDED = new Set(["COMPLETED", "FAILED", "CANCELLED", "TIMEOUT", "NODE_FAIL", "OUT_OF_MEMORY"]);
/** Messages of the batch system itself. Slurm's hold times, and their order and number vary between runs. */
const MESSAGE = /^(?: *\d+: )?(?:srun|slurmstepd[\w-]*): .*\n/gm;
/** Job numbers look like any other number, so scripts write them after one of these. */
const JOB_NUMBER = /(?<=job[- ]|slurm-|JOB_?ID=)\d+/g;

/** The nodes n1 and n2 in the partition `main`, behind Slurm's commands. */
export interface Cluster {
  /** Both nodes see this folder. */
  readonly folder: string;
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /** The submitter's variables, with a PATH that has the commands. */
  readonly environment: Readonly<Record<string, string>>;
  /** Words to put before a command. */
  readonly wrap: readonly string[];
  /** Waits for a job's end at less cost than polling. */
  readonly wait?: (id: number, signal: AbortSignal) => Promise<unknown>;
}

interface ScriptResult {
  /** The state and exit code of each job, then each file, in a form that is equal on all clusters. */
  readonly transcript: string;
  /** The batch system's own messages, which the transcript omits. */
  readonly messages: string;
}

/** The fields that `scontrol show job` prints for a job or an array task. */
type JobFields = Readonly<Record<string, string>>;

/**
 * Submits a script in a fresh folder, and waits for its jobs. Each `# Usage:` line of the script is a command that submits one
 * job, and may name earlier ones as $JOB1, $JOB2 and so on. The default is `sbatch NAME.sbatch`.
 */
export async function runScript(cluster: Cluster, name: string): Promise<ScriptResult> {
  const folder = mkdtempSync(join(cluster.folder, `${name}-`));
  const script = readFileSync(scriptPath(name), "utf8");
  writeFileSync(join(folder, `${name}.sbatch`), script);
  const deadline = performance.now() + SCRIPT_MS_MAX;
  const ids: string[] = [];
  let warnings = "";

  const shell = async (line: string): Promise<string> => {
    const earlier = ids.map((id, nth) => `JOB${nth + 1}=${id}`);
    const words = [...earlier, ...cluster.wrap, "sh", "-ec", `cd "$0"; ${line}`, folder];
    const env = { HOME: cluster.folder, LC_ALL: "C", ...cluster.environment };
    const { stdout, stderr } = await promisify(execFile)("env", words, { env, timeout: SCRIPT_MS_MAX });
    warnings += stderr;
    return stdout;
  };
  const untilEnded = async (id: string): Promise<readonly JobFields[]> => {
    await cluster.wait?.(Number(id), AbortSignal.timeout(SCRIPT_MS_MAX)).catch(() => undefined);
    for (;;) {
      const shown = await shell(`scontrol show job ${id}`);
      const jobs = parseJobs(shown);
      if (jobs.every((job) => ENDED.has(job["JobState"] ?? ""))) return jobs;
      if (performance.now() > deadline)
        throw new Error(`job ${id} has not ended:\n${shown}${readFiles(folder).join("")}`);
      await delay(POLL_MS);
    }
  };

  const ended: JobFields[] = [];
  try {
    for (const line of script.match(/(?<=^# Usage: ).*/gm) ?? [`sbatch ${name}.sbatch`]) {
      const output = await shell(line);
      const id = (line.includes("--parsable") ? /^(\d+)\n$/ : /^Submitted batch job (\d+)\n$/).exec(
        output,
      )?.[1];
      if (id === undefined) throw new Error(`${line} printed ${JSON.stringify(output)}`);
      ids.push(id);
    }
    for (const id of ids) ended.push(...(await untilEnded(id)));
  } catch (error) {
    // The next script needs the nodes.
    if (ids.length > 0) await shell(`scancel ${ids.join(" ")} || true`);
    throw error;
  }

  const nodeList = unifyNodeNames(ended[0]?.["NodeList"] ?? "", cluster);
  const normalise = (text: string): string =>
    unifyNodeNames(text.replaceAll(MESSAGE, "").replaceAll(folder, "<folder>"), cluster)
      .replaceAll(/\bn[12]\b/g, (node) => (nodeList.startsWith(node) ? "<first>" : "<second>"))
      .replaceAll(JOB_NUMBER, (id) => (ids.includes(id) ? `<${ids.indexOf(id) + 1}>` : id));
  const files = readFiles(folder);
  return {
    transcript: [ended.map(describeEnd), files].flatMap((texts) => texts.map(normalise).toSorted()).join(""),
    messages: [warnings, ...(files.join("").match(MESSAGE) ?? [])].join(""),
  };
}

function parseJobs(shown: string): readonly JobFields[] {
  return shown
    .split(/^(?=JobId=)/m)
    .map((job) =>
      Object.fromEntries(job.matchAll(/(\w+)=(\S*)/g).map(([, key = "", value = ""]) => [key, value])),
    );
}

function describeEnd({ JobId, ArrayJobId, ArrayTaskId, JobState, ExitCode }: JobFields): string {
  return `job ${ArrayJobId === undefined ? JobId : `${ArrayJobId}_${ArrayTaskId}`} ${JobState} ${ExitCode}\n`;
}

/** Each file under a heading, except the script and hidden files, which scripts use to wait for their tasks. */
function readFiles(folder: string): readonly string[] {
  return globSync("**/*", { cwd: folder })
    .filter((path) => !path.endsWith(".sbatch") && statSync(join(folder, path)).isFile())
    .map((path) => `\n==> ${path} <==\n${readFileSync(join(folder, path), "utf8")}`);
}

/** Slurm lists nodes as a range of names, and gpumesh as addresses. */
function unifyNodeNames(text: string, { nodes }: Cluster): string {
  return text
    .replaceAll("n[1-2]", "n1,n2")
    .replaceAll(/127(?:\.\d+){3}/g, (found) => nodes.find(({ address }) => address === found)?.name ?? found);
}

import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import type { ResultPart } from "../../../scheduler/model/job/results.ts";
import type { WantedInput } from "../../agent/part/job-storage.ts";
import { runScript } from "../../agent/part/steps/run-script.ts";
import { ready, readyUnless, type Readiness } from "../../agent/part/steps/step.ts";
import { CallError, callErrorOf } from "../../api/call-error.ts";
import type { PeerLine } from "../../mesh/peers.ts";
import { resultSources } from "../../mesh/preferred.ts";
import { messageOf } from "../bring-code.ts";
import { dataIn, unpackFolder } from "./archive.ts";
import type { Mesh } from "./send-results.ts";

// $1 is the staging folder: one node's files arrive in `part`, and are merged into `all`. $2 is the working directory.
// With these options cp makes hard links, and writes through no symbolic link.
const OVERLAY = "cp -RPlT --remove-destination";
const BEGIN = `rm -rf "$1" && mkdir -m 700 "$1" && mkdir "$1/all"`;
const BEGIN_PART = `rm -rf "$1/part" && mkdir "$1/part"`;
/** The newest version wins: after a restore, each node also has old versions of the files that other nodes rewrite. */
const MERGE_PART = `${OVERLAY} --update "$1/part" "$1/all"`;
const HAS_FILES = `[ -n "$(ls -A "$1/all")" ]`;
const FINISH = `${OVERLAY} "$1/all" "$2"`;

/** Lays the files that another job wrote into its working directory, on all of its nodes, over the folder. */
export async function bringInput(mesh: Mesh, wanted: WantedInput, signal: AbortSignal): Promise<Readiness> {
  const {
    input: { job, parts },
    folder,
    user,
  } = wanted;
  const staging = `${folder}.staging`;
  const run = async (script: string): Promise<void> => {
    const fault = await runScript(script, [staging, folder], user, signal);
    if (fault !== null) throw new Error(fault);
  };
  if (parts.length === 0) return gone(job, "they were removed");
  try {
    await run(BEGIN);
    for (const part of parts) {
      const fetched = await fromAnyHolder(mesh, part, async (line) => {
        await run(BEGIN_PART);
        await download(line, part, { ...wanted, folder: join(staging, "part") }, signal);
      });
      if (fetched.kind === "refused") return fetched;
      await run(MERGE_PART);
    }
    if ((await runScript(HAS_FILES, [staging], user)) !== null)
      return readyUnless(
        `job ${job} left no files in its working directory, so there are no inputs; to see where it wrote: gpumesh job files ${job}`,
      );
    await run(FINISH);
    return ready;
  } catch (error) {
    return readyUnless(
      `the inputs from job ${job} cannot be laid over the working directory: ${messageOf(error)}`,
    );
  } finally {
    await runScript(`rm -rf "$1"`, [staging], user);
  }
}

/** Tries the nodes in turn. The job waits for a holder that is only unreachable, and fails if none is left. */
async function fromAnyHolder(
  { directory, peers }: Mesh,
  part: ResultPart,
  fetch: (line: PeerLine | null) => Promise<void>,
): Promise<Readiness> {
  const away: string[] = [];
  let fault = `no node has the files that it wrote on ${part.node}`;
  for (const source of resultSources(directory, part)) {
    try {
      await fetch(peers.line(source));
      return ready;
    } catch (error) {
      // An error without a status is this node's own, such as a full disk.
      if (!(error instanceof Error && "details" in error)) throw error;
      const { code, details } = callErrorOf(error);
      if (code === status.FAILED_PRECONDITION) fault = `${source} cannot read them: ${details}`;
      else if (code !== status.NOT_FOUND && part.holders.some((name) => name === source)) away.push(source);
    }
  }
  if (away.length === 0) return gone(part.job, fault);
  const cause = `the inputs from job ${part.job} are on ${away.join(" and ")}, which cannot be reached`;
  return { kind: "refused", outage: "code", reason: `${cause}; bring ${away[0]} back, or ${cure(part.job)}` };
}

/** Moves the bytes: one node's working directory, from a holder into an empty folder. */
async function download(
  line: PeerLine | null,
  { job: jobId, attempt, node }: ResultPart,
  { folder, user, onBytes }: WantedInput,
  signal: AbortSignal,
): Promise<void> {
  if (line === null) throw new CallError(status.UNAVAILABLE, "its address is not known");
  // Cancelling emits an error, perhaps while nothing reads the call.
  const call = line.peer.readResults({ jobId, attempt, node, name: "code" }).on("error", () => undefined);
  await unpackFolder(dataIn(call, onBytes), folder, user, signal).finally(() => call.cancel());
}

function gone(job: number, why: string): Readiness {
  return readyUnless(`the inputs from job ${job} are gone: ${why}; ${cure(job)}`);
}

function cure(job: number): string {
  return `make them again (gpumesh job rerun ${job}) and submit this job with --inputs-from the new one`;
}

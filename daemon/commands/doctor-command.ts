import { release } from "node:os";
import { Command } from "commander";
import { clockAdvice, clockOf } from "../../proto/daemon-clock.ts";
import { lifeOf } from "../../proto/renewal-due.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Finding } from "../../model/node/finding.ts";
import { parseAddress } from "../../model/text/address.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { findProgram, readJobPath } from "../executor/processes/system-programs.ts";
import { readInterfacesNow } from "../hardware/interfaces-now.ts";
import { runCommand } from "../../runtime/run-command.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { checkAddress } from "../setup/free-address.ts";
import { localAddress } from "../setup/listen-address.ts";
import { daemonOf } from "../setup/lock.ts";
import { readOwnDaemon } from "../setup/own-daemon.ts";
import { Installation } from "../setup/service/installation.ts";
import { problemsOf } from "../setup/service/machine-check.ts";
import { nodeProblemsOf, type NodeStanding, type OtherNode } from "../setup/service/node-check.ts";
import { mountableKinds } from "../volumes/kinds.ts";
import { readMachineFacts } from "./machine-facts.ts";
import { DEFAULT_PORT, defaultDataDir } from "./node-options.ts";
import { VERSION } from "../setup/version.ts";
import { installAdvice } from "../../runtime/system-packages.ts";

/** Each is asked for at most 3 s, all at the same time. */
const OTHERS_MAX = 32;
const LOG_BYTES_MAX = 262_144;
const LOG_MS_MAX = 10_000;

/** `gpumeshd doctor` prints what is wrong with this machine as JSON, for `gpumesh doctor`. */
export function doctorCommand(): Command {
  return new Command("doctor")
    .description("print what is wrong with this machine as JSON")
    .option("--data <dir>", "data folder of the node")
    .option("--whole", "also its versions and settings, and the end of the daemon's log")
    .action(async ({ data, whole }: { readonly data?: string; readonly whole?: true }) => {
      const installed = new Installation().readNode();
      const folder = new DataFolder(data ?? installed?.data ?? defaultDataDir());
      const findings = [
        ...(await nodeFindings(folder, installed?.data === folder.path)),
        ...problemsOf(await readMachineFacts(folder.path, folder.scratch)),
        ...lacks(),
      ];
      const more = whole === true ? await describe(folder) : {};
      process.stdout.write(`${JSON.stringify({ findings, ...more })}\n`);
    });
}

/** For remote support. Nothing of it is secret, except what somebody has written into the log. */
async function describe(folder: DataFolder): Promise<object> {
  let settings: unknown;
  try {
    settings = folder.readConfig();
  } catch (error) {
    settings = String(error);
  }
  return {
    version: VERSION,
    node: process.version,
    kernel: release(),
    settings,
    log: await endOfLog(folder),
  };
}

async function endOfLog({ logFile }: DataFolder): Promise<string> {
  const own = await runCommand("tail", ["-c", String(LOG_BYTES_MAX), logFile], { timeoutMs: LOG_MS_MAX });
  if (own.kind === "exited" && own.exitCode === 0) return own.stdout;
  const words = ["--unit", "gpumesh", "--lines", "2000", "--output", "cat", "--no-pager"];
  const journal = await runCommand("journalctl", words, { timeoutMs: LOG_MS_MAX });
  return journal.kind === "exited" ? journal.stdout : "";
}

async function nodeFindings(folder: DataFolder, isService: boolean): Promise<readonly Finding[]> {
  try {
    const config = folder.readConfig();
    return config === null
      ? await portFindings()
      : nodeProblemsOf(await standingOf(folder, isService), Date.now());
  } catch (error) {
    const what = errorMessage(error);
    const cure = process.getuid?.() === 0 ? "see the message" : "sudo gpumesh doctor --machine";
    return [{ grade: "error", what, why: "the node cannot be checked", cure }];
  }
}

/** A machine without a node needs a free port for one. */
async function portFindings(): Promise<readonly Finding[]> {
  const next = "give another port with --advertise HOST:PORT when this machine joins";
  return checkAddress(`0.0.0.0:${DEFAULT_PORT}`, next).then(
    () => [],
    (error: unknown) => {
      const [what = "", cure = next] = errorMessage(error).split("; ");
      return [{ grade: "warning", what, why: "a daemon on this machine could not use that port", cure }];
    },
  );
}

async function standingOf(folder: DataFolder, isService: boolean): Promise<NodeStanding> {
  const { config, credentials } = await readOwnDaemon(folder);
  const { name, advertise } = config;
  const clock = async (address: string): Promise<Date | null> => {
    const parsed = parseAddress(address);
    return parsed === null ? null : clockOf(parsed, credentials.authorityPem);
  };
  const members = folder.readDirectory()?.members() ?? [];
  const others = members.filter((member) => member.name !== name && member.address !== "");
  const asked = others.slice(0, OTHERS_MAX).map(async (other): Promise<OtherNode> => {
    const theirs = await clock(other.address);
    const advice = theirs === null ? null : clockAdvice(new Date(), theirs, other.name);
    return { name: other.name, address: other.address, answers: theirs !== null, clockAdvice: advice };
  });
  return {
    name,
    advertise,
    interfaces: await readInterfacesNow(),
    isRunning: daemonOf(folder) !== null,
    startCommand: isService ? "sudo gpumeshd service start" : `gpumeshd run --data ${shellWord(folder.path)}`,
    certificate: lifeOf(credentials.certificatePem),
    answers: (await clock(localAddress(config))) !== null,
    others: await Promise.all(asked),
  };
}

/** What jobs on this machine could use if it were installed. */
function lacks(): readonly Finding[] {
  const missing = Map.groupBy(
    mountableKinds().filter((kind) => kind.missing !== undefined),
    (kind) => kind.missing ?? "",
  );
  const findings = [...missing].map(([cure, kinds]): Finding => {
    const which = kinds.map(({ kind }) => kind).join(", ");
    return {
      grade: "note",
      what: `this machine cannot mount these volume types: ${which}`,
      why: "jobs that use them go to other nodes",
      cure,
    };
  });
  if (findProgram("mpirun", readJobPath()) !== null) return findings;
  const what = "there is no mpirun";
  const why = "MPI jobs without a container will fail on this machine";
  return [...findings, { grade: "note", what, why, cure: installAdvice(["openmpi-bin"]) }];
}

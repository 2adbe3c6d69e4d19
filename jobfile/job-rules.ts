import { dataVariable } from "../model/data/data-set.ts";
import { durationSeconds, isoDuration } from "../model/text/duration.ts";
import type { Fault } from "../model/fault.ts";
import { NAME_ALLOWED, NAME_PATTERN } from "../model/text/resource-name.ts";
import { PROCESS_COUNTS } from "./alternatives.ts";
import { parseArray } from "./array-syntax.ts";
import { gpuPattern, parseGpus, type RequestedGpus } from "./gpu-syntax.ts";
import { ALTERNATIVES_MAX, TIME_LIMIT_SECONDS_MAX, WALL_CLOCK_SECONDS_MAX } from "./limits.ts";
import { resumeRules } from "./resume-rules.ts";
import { shownText } from "./text/odd-character.ts";
import { citing } from "./batch-ai/batch-ai-rule.ts";
import { credentialRules } from "./batch-ai/credential-rules.ts";
import { componentRules } from "./components/component-rules.ts";
import { documentView } from "./text/document-view.ts";
import type { DocumentView, Report } from "./text/document-view.ts";
import { LAUNCHER_NAMES } from "./schema/toolkit-schema.ts";
import { TOOLKIT_NAMES } from "./toolkit-names.ts";
import { HUB_SCHEME } from "../model/data/hub.ts";

/**
 * The rules that involve several properties. They read a job even if its types are wrong.
 * So their faults appear together with the faults of the schema, not only once those are corrected.
 *
 * @param properties a canonical job
 */
export function faultsOfRules(properties: unknown, form: "native" | "batchAi"): readonly Fault[] {
  const faults: Fault[] = [];
  const report: Report = (path, found, allowed) => void faults.push({ path, found, allowed });
  const job = documentView(properties);
  if (job === null) return [];
  const isBatchAi = form === "batchAi";
  oneStart(job, isBatchAi, report);
  // Jobs of Batch AI are accepted as they are.
  if (!isBatchAi) onceMpirun(job, report);
  cntkLanguage(job, report);
  caffeProgram(job, report);
  tensorFlowCounts(job, report);
  nodeShape(job, report);
  totalGpus(job, report);
  fewerNodes(job, report);
  gpus(job, report);
  partOfGpu(job, report);
  if (isBatchAi) clusterName(job, report);
  else container(job, report);
  exitCodes(job, report);
  uniqueNames(job, report);
  wallClock(job, isBatchAi, report);
  resumeRules(job, report);
  hangRules(job, report);
  array(job, report);
  componentRules(job, report);
  credentialRules(job, isBatchAi, report);
  return faults;
}

function oneStart(job: DocumentView, isBatchAi: boolean, report: Report): void {
  const known = isBatchAi ? TOOLKIT_NAMES : ["command", ...TOOLKIT_NAMES, "launch"];
  const found = known.filter((name) => job.has(name));
  if (found.length > 1) report("", found.join(", "), `exactly one of ${found.join(", ")}`);
  if (found.length === 0 && isBatchAi) report("", "no toolkit", `exactly one of ${known.join(", ")}`);
  else if (found.length === 0) report("", "no command", "a line such as command: python train.py");
  const launch = job.object("launch");
  const launchers = LAUNCHER_NAMES.filter((name) => launch?.has(name));
  if (launch !== null && launchers.length !== 1)
    report("launch", launchers.join(", ") || "no launcher", `exactly one of ${LAUNCHER_NAMES.join(", ")}`);
}

/** gpumesh calls mpirun, and the ranks cannot call it again. */
function onceMpirun(job: DocumentView, report: Report): void {
  const [program = ""] = (job.object("customMpiSettings")?.text("commandLine") ?? "").trim().split(/\s/, 1);
  if (/^(?:.*\/)?mpi(?:run|exec)(?:\.(?:hydra|mpich|openmpi))?$/.test(program))
    report(
      "customMpiSettings.commandLine",
      program,
      "the command of each rank, without mpirun; to call mpirun yourself, give it as a plain command, without --mpi or mpi: true",
    );
}

function cntkLanguage(job: DocumentView, report: Report): void {
  const block = job.object("cntkSettings");
  if (block === null) return;
  const language = block.text("languageType")?.toLowerCase();
  const brainScript = language === undefined ? block.has("configFilePath") : language === "brainscript";
  const path = "cntkSettings";
  if (brainScript) {
    if (!block.has("configFilePath"))
      report(`${path}.configFilePath`, "nothing", "the BrainScript config file");
    for (const name of ["pythonScriptFilePath", "pythonInterpreterPath"]) {
      if (block.has(name))
        report(`${path}.${name}`, "a Python property with BrainScript", onlyWith("Python"));
    }
  } else {
    if (block.has("configFilePath")) {
      report(`${path}.configFilePath`, "a BrainScript file with Python", onlyWith("BrainScript"));
    }
    if (!block.has("pythonScriptFilePath")) {
      report(path, "no program", "configFilePath (BrainScript) or pythonScriptFilePath (Python)");
    }
  }
}

function onlyWith(language: string): string {
  const rule = `can be specified only if the languageType is '${language}'`;
  return citing(`only with languageType ${language}`, rule);
}

function caffeProgram(job: DocumentView, report: Report): void {
  const block = job.object("caffeSettings");
  if (block === null) return;
  const config = block.has("configFilePath");
  const script = block.has("pythonScriptFilePath");
  if (config === script) {
    const allowed = "one of configFilePath and pythonScriptFilePath";
    report(
      "caffeSettings",
      config ? "both" : "neither",
      citing(allowed, "cannot be specified if pythonScriptFilePath is specified"),
    );
  }
  if (!script && block.has("pythonInterpreterPath")) {
    const rule = "can be specified only if the pythonScriptFilePath is specified";
    report(
      "caffeSettings.pythonInterpreterPath",
      "an interpreter without a script",
      citing("only with pythonScriptFilePath", rule),
    );
  }
}

function tensorFlowCounts(job: DocumentView, report: Report): void {
  const block = job.object("tensorFlowSettings");
  const nodes = job.number("nodes") ?? 1;
  const servers = block?.number("parameterServerCount");
  const most = job.number("minNodeCount") ?? nodes;
  if (servers !== undefined && servers > most) {
    const allowed = citing(
      `at most one per node, ${most} in total`,
      "must be less than or equal to nodeCount",
    );
    report("tensorFlowSettings.parameterServerCount", String(servers), allowed);
  }
  const gpus = job.number("gpus");
  const workers = block?.number("workerCount");
  if (workers !== undefined && gpus !== undefined && gpus >= 1 && workers > nodes * gpus) {
    report(
      "tensorFlowSettings.workerCount",
      String(workers),
      `at most one per GPU, ${nodes * gpus} in total`,
    );
  }
}

function nodeShape(job: DocumentView, report: Report): void {
  const whole = job.boolean("wholeNodes");
  const slots = job.number("slots");
  if (whole === true && job.has("slots")) {
    report(
      "slots",
      "both slots and wholeNodes",
      "one of the two: a job on whole nodes has all of their slots",
    );
  }
  const asksElse =
    job.has("gpu") || job.has("totalGpus") || (job.number("gpus") ?? 0) > 0 || job.has("memory");
  if (slots === 0 && whole !== true && !asksElse) {
    report("slots", "no slots, no GPUs and no memory", "1 or more, or gpus above 0, or memory");
  }
}

function totalGpus(job: DocumentView, report: Report): void {
  if (!job.has("totalGpus")) return;
  for (const name of ["nodes", "minNodeCount", "gpus", "alternatives"])
    if (job.has(name))
      report(name, `both ${name} and totalGpus`, "one of the two: totalGpus chooses the nodes");
  const text = job.text("gpu");
  if (text !== undefined && gpuPattern.test(text) && parseGpus(text).perNode !== undefined)
    report("gpu", JSON.stringify(text), "a GPU type without a count, because totalGpus sets the count");
}

function fewerNodes(job: DocumentView, report: Report): void {
  const fewest = job.number("minNodeCount");
  const nodes = job.number("nodes") ?? 1;
  if (fewest === undefined || nodes < 1) return;
  if (job.has("alternatives"))
    report(
      "alternatives",
      "both alternatives and minNodeCount",
      "one of the two: minNodeCount is short for alternatives",
    );
  const least = Math.max(1, nodes - ALTERNATIVES_MAX);
  if (fewest < least || fewest > nodes)
    report("minNodeCount", String(fewest), `${least} to ${nodes}, the number of nodes`);
  for (const name of TOOLKIT_NAMES) {
    for (const count of PROCESS_COUNTS) {
      const processes = job.object(name)?.number(count) ?? 0;
      if (processes % nodes === 0) continue;
      const allowed = `a multiple of the ${nodes} nodes, because with a range of nodes the number of processes per node is fixed`;
      report(`${name}.${count}`, String(processes), allowed);
    }
  }
}

function gpus(job: DocumentView, report: Report): void {
  const text = job.text("gpu");
  if (text === undefined || !gpuPattern.test(text)) return;
  const { kind, perNode } = parseGpus(text);
  if (kind?.kind === "memory" && kind.mostGB !== null && kind.mostGB < kind.leastGB)
    report("gpu", JSON.stringify(text), `the smaller size first: ${kind.mostGB}GB..${kind.leastGB}GB`);
  const given = job.number("gpus");
  if (given === undefined || (perNode === undefined ? given > 0 : given === perNode)) return;
  report("gpus", String(given), `${perNode ?? "1 or more"}, because gpu is ${JSON.stringify(text)}`);
}

/** A gang cannot run on parts of GPUs, because NCCL does not work between them. */
function partOfGpu(job: DocumentView, report: Report): void {
  const text = job.text("gpu");
  const { mig, perNode = 0 }: RequestedGpus =
    text === undefined || !gpuPattern.test(text) ? {} : parseGpus(text);
  const amount = job.number("gpus") ?? perNode;
  if (mig === undefined && (amount <= 0 || amount >= 1)) return;
  const because = "for a job that uses a fraction of a GPU";
  if (job.boolean("wholeNodes") === true) report("wholeNodes", "true", `false ${because}`);
  if (mig !== undefined && job.text("gpuIds") === "index")
    report("gpuIds", '"index"', "uuid for a MIG device, which has no index");
  const nodes = job.number("nodes") ?? 1;
  if (nodes > 1) report("nodes", String(nodes), `1 ${because}; for several jobs use array`);
  const blocks = [
    ...TOOLKIT_NAMES.map((name) => [name, job.object(name)] as const),
    ...LAUNCHER_NAMES.map((name) => [`launch.${name}`, job.object("launch")?.object(name)] as const),
  ];
  for (const [path, block] of blocks) {
    for (const name of ["processCount", "workerCount", "processesPerNode"]) {
      const processes = block?.number(name) ?? 1;
      if (processes > 1) report(`${path}.${name}`, String(processes), `1 ${because}`);
    }
  }
}

/** Batch AI's schema takes any id. */
function clusterName(job: DocumentView, report: Report): void {
  const pool = job.text("pool");
  if (pool !== undefined && !NAME_PATTERN.test(pool))
    report("pool", shownText(pool), `a pool name, or a path that ends in a pool name: ${NAME_ALLOWED}`);
}

function container(job: DocumentView, report: Report): void {
  const setting = ["pull", "entrypoint", "containerSettings"].find((name) => job.has(name));
  if (setting !== undefined && !job.has("image"))
    report("image", "nothing", `a container image, because the job sets ${setting}`);
}

function array(job: DocumentView, report: Report): void {
  const given = job.text("array");
  const parsed = given === undefined ? null : parseArray(given);
  if (parsed?.kind === "fault") report("array", shownText(given ?? ""), parsed.allowed);
}

function exitCodes(job: DocumentView, report: Report): void {
  const given = ["retryOnExitCodes", "failOnExitCodes"].filter((name) => job.has(name));
  const [first, second] = given;
  if (first === undefined) return;
  if (second !== undefined) report(second, `both ${first} and ${second}`, "one of the two");
  const retries = job.number("retries") ?? 0;
  if (retries === 0) {
    report(
      "retries",
      job.has("retries") ? "0" : "nothing",
      `1 or more: without retries, ${first} has no effect`,
    );
  }
}

function uniqueNames(job: DocumentView, report: Report): void {
  const ids = new Map<string, string>();
  for (const name of ["inputDirectories", "outputDirectories"]) {
    for (const [index, entry] of job.list(name).entries()) {
      once(ids, `${name}:${entry?.text("id")}`, entry?.text("id"), `${name}[${index}].id`, report);
      if (name === "outputDirectories" && entry?.text("id")?.toLowerCase() === "stdouterr") {
        report(
          `${name}[${index}].id`,
          "stdouterr",
          "another id: stdouterr is reserved for the job's output files",
        );
      }
    }
  }
  const places = new Map<string, string>();
  for (const [index, entry] of job.list("data").entries()) {
    const [name, path] = [entry?.text("name"), entry?.text("path")];
    once(places, dataVariable(name ?? ""), name, `data[${index}].name`, report);
    once(places, path ?? "", path, `data[${index}].path`, report);
    const from = entry?.text("from");
    if (from !== undefined && entry?.has("upload"))
      report(`data[${index}].upload`, "both from and upload", "only one of them");
    for (const patterns of ["include", "exclude"])
      if (entry?.has(patterns) && !from?.startsWith(HUB_SCHEME))
        report(`data[${index}].${patterns}`, "patterns", `only with from: ${HUB_SCHEME}ORG/NAME`);
  }
  const variables = new Map<string, string>();
  for (const name of ["env", "secrets"]) {
    for (const [index, entry] of job.list(name, name === "secrets" ? "name" : undefined).entries()) {
      once(variables, entry?.text("name") ?? "", entry?.text("name"), `${name}[${index}].name`, report);
    }
    const byName = job.object(name);
    for (const variable of byName?.names ?? [])
      once(variables, variable, variable, `${name}.${variable}`, report);
    // The schema's map would drop this name silently, because in JavaScript it means the prototype.
    if (byName?.has("__proto__") === true)
      report(
        `${name}.__proto__`,
        "this name",
        "another name, or write the variables as a list of {name, value}",
      );
  }
}

function once(
  seen: Map<string, string>,
  key: string,
  shown: string | undefined,
  path: string,
  report: Report,
): void {
  if (shown === undefined) return;
  const first = seen.get(key);
  if (first === undefined) seen.set(key, path);
  else report(path, JSON.stringify(shown), `a unique value; ${first} already uses this one`);
}

function wallClock(job: DocumentView, isBatchAi: boolean, report: Report): void {
  const limitMax = isBatchAi ? WALL_CLOCK_SECONDS_MAX : TIME_LIMIT_SECONDS_MAX;
  const durations = [
    ["time", job.text("time"), limitMax],
    ["moveUpAfter", job.text("moveUpAfter"), WALL_CLOCK_SECONDS_MAX],
  ] as const;
  for (const [path, given, secondsMax] of durations) {
    const seconds = given === undefined ? null : durationSeconds(given);
    if (seconds !== null && (seconds <= 0 || seconds > secondsMax))
      report(
        path,
        JSON.stringify(given),
        `more than 0 s, at most ${secondsMax / 86_400} days (${isoDuration(secondsMax)})`,
      );
  }
}

function hangRules(job: DocumentView, report: Report): void {
  const action = job.text("onHang");
  if ((action === "restart" || action === "fail") && job.text("hangAfter") === "never")
    report("hangAfter", `"never", so a hang would not ${action} the job`, "a duration such as 10m");
}

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Job } from "../../cli/client/client.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { Random } from "../sim/random.ts";
import { check } from "./checker.ts";
import { POOL } from "./cloud.ts";
import { checkDoctor } from "./diagnosis.ts";
import { injectFaults } from "./faults.ts";
import type { History, JobAccount } from "./history.ts";
import { findLeftovers } from "./leftovers.ts";
import { maintain } from "./maintenance.ts";
import { Monitor } from "./monitor.ts";
import { Observer } from "./observer.ts";
import { parseOptions } from "./options.ts";
import { Site } from "./site.ts";
import { summarize } from "./summary.ts";
import { eventually, RECOVERY_SECONDS_MAX, say, sleep, waitFor } from "./time.ts";
import { Workload } from "./workload.ts";

// run.ts starts this program in namespaces of its own.
const options = parseOptions(process.argv.slice(2));
const { minutes, seed, planted } = options;
const work = mkdtempSync("/var/tmp/gm-chaos-");
const evidence = join(work, "common/logs");
const broken = new Promise<never>((_, reject) => {
  for (const event of ["SIGINT", "SIGTERM", "uncaughtException"]) process.on(event, reject);
});
process.umask(0o022);
let site: Site | undefined;
let hasPassed = false;
try {
  say(
    `seed ${seed}: building the archive${planted ? ` in which ${planted.what}` : ""}, and booting the hosts`,
  );
  site = await Site.boot(work, options);
  hasPassed = report(await Promise.race([record(site), broken]));
} catch (error) {
  console.error("the run broke off:", error);
} finally {
  await site?.remove();
  if (site !== undefined && !hasPassed) keepEvidence(site);
  execFileSync("umount", ["--lazy", work]);
  rmSync(work, { recursive: true });
}
console.log(`seed ${seed} ${hasPassed ? "passed" : "FAILED"}`);
process.exit(hasPassed ? 0 : 1);

async function record(site: Site): Promise<History> {
  say("installing");
  await site.install();
  const random = new Random(String(seed));
  const [monitor, observer, workload] = [new Monitor(site.hosts), new Observer(), new Workload(site)];
  const [chaos, observation] = [new AbortController(), new AbortController()];
  const observed = observer.run(site, observation.signal);
  const worked = workload.run(random.fork("workload"), chaos.signal);
  await waitFor("a long job runs", () =>
    observer.jobs.some(({ name, state }) => name.includes("long") && state === "running"),
  );

  say(`faults for ${minutes} min`);
  setTimeout(() => chaos.abort(), minutes * 60_000);
  const injected = await Promise.all([
    injectFaults({ site, observer, random: random.fork("faults"), signal: chaos.signal }, options),
    maintain(site, random.fork("maintenance"), options),
  ]);

  say("the faults are over; waiting for the jobs");
  const haveEnded = await Promise.race([worked.then(() => true), sleep(RECOVERY_SECONDS_MAX)]);
  const errors = haveEnded === true ? [] : ["users still wait for jobs or their logs"];
  monitor.stop();
  if (options.doctor) errors.push(...(await checkDoctor({ site, observer, random, signal: chaos.signal })));
  observation.abort();
  await observed;
  const jobs = await workload.listJobs();
  writeFileSync(join(evidence, "jobs.json"), JSON.stringify(jobs, null, 1));
  writeFileSync(join(evidence, "events.json"), JSON.stringify(await site.owner.events(), null, 1));
  for (const { name, scratch } of site.hosts)
    spawnSync("tar", ["-C", scratch, "-cf", join(evidence, `${name}.tar`), "jobs"]);

  say("deleting the pool and the jobs");
  const timeout = haveEnded === true ? RECOVERY_SECONDS_MAX : 0;
  await site.owner.deletePool(POOL);
  const isCalm = async (): Promise<boolean> =>
    (await site.owner.nodes()).every(({ state, pool }) => state === "idle" || pool === POOL);
  await eventually(async () => site.cloud.rented.size === 0 && (await isCalm()), timeout);
  const results = await workload.readResults(jobs);
  await site.owner
    .removeJobs(await site.owner.endedJobs({ user: "all" }))
    .catch((error: unknown) => errors.push(errorMessage(error)));
  let leftovers: readonly string[] = [];
  await eventually(async () => {
    const found = await findLeftovers(site);
    if (found.length > 0 && found.length !== leftovers.length)
      say(`${found.length} left, such as ${found[0]}`);
    leftovers = found;
    return found.length === 0;
  }, timeout);

  return {
    minutes,
    witnesses: site.hosts.map(({ name }) => name),
    journal: site.readJournal(),
    submissions: workload.submissions,
    jobs: jobs.map(toAccount),
    disturbances: [...injected.flat(), ...monitor.disturbances],
    replicated: observer.replicated,
    prefetched: [...observer.prefetched],
    logs: workload.logs,
    results,
    explanations: observer.explanations,
    memory: monitor.memory,
    errors: [...errors, ...workload.errors, ...findCrashes()],
    leftovers,
  };
}

function toAccount({ id, member, trial, state, exitCode, reason, attempts }: Job): JobAccount {
  return {
    id,
    submission: member?.arrayId ?? trial?.sweepId ?? id,
    state,
    exitCode,
    reason,
    attempts: attempts.map(({ number, parts, outcome, reason }) => ({
      number,
      nodes: parts.map(({ node }) => node),
      outcome,
      reason,
    })),
  };
}

/** systemd has noted each end of a daemon. The pool's machine, host-8, exits with 77 when the mesh removes it. */
function findCrashes(): readonly string[] {
  const exits = readFileSync(join(evidence, "exits"), "utf8").split("\n").slice(0, -1);
  const expected = /(exited 0|killed KILL|killed TERM|host-8 exited 77)$/;
  return exits.filter((line) => !expected.test(line)).map((line) => `the daemon of ${line}`);
}

/** True if the run has passed: with no violation, or by catching the planted bug. */
function report(history: History): boolean {
  writeFileSync(join(evidence, "history.json"), JSON.stringify(history));
  const violations = check(history);
  console.log(`\n${summarize(history)}\n`);
  for (const { rule, text } of violations) console.log(`violation of "${rule}": ${text}`);
  if (planted === undefined) return violations.length === 0;
  const isCaught = violations.some(({ rule }) => rule === planted.rule);
  console.log(`the planted bug ${planted.bug} was ${isCaught ? "caught" : "NOT caught"}`);
  return isCaught;
}

function keepEvidence({ common }: Site): void {
  const folder = `${work}-evidence`;
  cpSync(evidence, folder, { recursive: true });
  cpSync(join(common, "truth/journal"), join(folder, "journal"));
  console.log(`the evidence is in ${folder}`);
}

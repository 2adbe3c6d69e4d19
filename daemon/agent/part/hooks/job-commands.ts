import { ImageError } from "../../../executor/containers/outage.ts";
import { mainId, nameComponent } from "../../../../model/job/components.ts";
import type { ReportedExit } from "../../../../model/job/job.ts";
import { REQUEST_LINK_NAME, serveSetup } from "../code-setup/setup-requests.ts";
import { nameSubmit, setupFailure, setupWords } from "../code-setup/setup-words.ts";
import type { PartLaunch } from "../../../../launch/launch.ts";
import { ExecutorError, noDeadlineAhead } from "../../../executor/executor.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { reportedExit } from "../command-exit.ts";
import { measureWork, watchWork, type WorkWatch } from "../command-work.ts";
import type { PartContext } from "../part-context.ts";
import { outputFilesOf, type PartPlan } from "../part-plan.ts";
import type { PartSecrets } from "../part-secrets.ts";
import { toCommandSpec, type Command } from "../command-spec.ts";
import { toRefusal } from "./container.ts";
import { protectSetupCache } from "./setup-cache.ts";
import { READY, readyUnless, type Readiness, type PreparationHook } from "./hook.ts";
import {
  IMAGE_STARTUP,
  planImageStartup,
  readStartupEnvironment,
  STARTUP_SECONDS_MAX,
} from "../image-startup.ts";

type Context = Pick<PartContext, "executor" | "deadlineMs" | "storage" | "jobsDir" | "log">;

/** The command that checks whether the programs of a job exist. */
export const PROGRAM_CHECK = "programs";
const CHECK_SCRIPT = `for program; do
  command -v "$program" >/dev/null || { echo "$program: not found, PATH is $PATH" >&2; exit 127; }
done
`;

/**
 * The commands that run on each node before any rank: the startup of the job's image, the set-up of what its code needs,
 * the job's own preparation, and a check for the programs that the job runs. Each runs once, even if an
 * earlier daemon of this node began it.
 */
export class JobCommands implements PreparationHook {
  readonly #context: Context;
  readonly #plan: PartPlan;
  /** Without the secrets. */
  readonly #launch: PartLaunch;
  readonly #secrets: PartSecrets;
  #isRunning = false;
  #activity: string | null = null;
  #wereBegun = false;
  #work: WorkWatch | null = null;

  constructor(context: Context, plan: PartPlan, launch: PartLaunch, secrets: PartSecrets) {
    this.#context = context;
    this.#plan = plan;
    this.#launch = plan.jobLaunch.kind === "launch" ? plan.jobLaunch : launch;
    this.#secrets = secrets;
  }

  /** An earlier daemon has begun them. */
  get wereBegun(): boolean {
    return this.#wereBegun;
  }

  /** For how long the command that runs now has done nothing; 0 if none runs. */
  get idleMs(): number {
    return this.#work?.idleMs() ?? 0;
  }

  /** True if the command of this name, which an earlier daemon has begun, is one of these. */
  adopt(name: string): boolean {
    const { setup, preparation } = this.#launch;
    const isOwn = [IMAGE_STARTUP, PROGRAM_CHECK, setup?.name, preparation?.name].includes(name);
    this.#wereBegun ||= isOwn;
    return isOwn;
  }

  readonly activity = (): string | null => (this.#isRunning ? this.#activity : null);

  /** The step before `begin`. */
  readonly setup: PreparationHook = {
    begin: (entry, signal) =>
      this.#run(async () => {
        await this.#startImage(entry, signal);
        return this.#setUp(entry, signal);
      }),
  };

  readonly begin = (_: AssignedEntry, signal: AbortSignal): Promise<Readiness> =>
    this.#run(async () => readyUnless(await this.#failure(signal)));

  /** @throws ExecutorError `no-deadline-ahead` while the part has no lease: call again */
  async #run(step: () => Promise<Readiness>): Promise<Readiness> {
    try {
      return await step();
    } catch (error) {
      if (error instanceof ExecutorError && error.code === "no-deadline-ahead") throw error;
      return toRefusal(error);
    } finally {
      this.#isRunning = false;
    }
  }

  /** @throws ImageError if the entry point fails */
  async #startImage({ spec }: AssignedEntry, signal: AbortSignal): Promise<void> {
    const { executor } = this.#context;
    const { handle, owner } = this.#plan;
    const image = spec.container && (await executor.openContainer(handle, signal));
    // The command writes its environment to the disk, so it gets no secrets.
    const startup = image && planImageStartup(image, spec, this.#launch.environment);
    if (!startup) return;
    this.#activity = "is running the startup scripts of the job's image";
    const stop = (): void => void executor.stop(handle, IMAGE_STARTUP, 0).catch(() => undefined);
    const limit = setTimeout(stop, STARTUP_SECONDS_MAX * 1_000).unref();
    const ended = this.#endOf({ name: IMAGE_STARTUP, ...startup }, signal, this.#wholeLaunch("setup"));
    const { code, endedBy, reason } = await ended.finally(() => clearTimeout(limit));
    // A job that has not asked for the entry point may need nothing of BASH_ENV.
    if (spec.container?.entrypoint !== true) return;
    if (code === 0 && (await readStartupEnvironment(handle.dir, owner)) !== null) return;
    const failure = code === 0 ? "did not run its arguments" : `ended with exit code ${code}`;
    const end = endedBy === "stopped" ? `took more than ${STARTUP_SECONDS_MAX} s` : failure;
    const cure = `make it work as the job's user and end with exec "$@", or remove entrypoint: true`;
    throw new ImageError(
      "image",
      `the image's entry point ${end}${reason === null ? "" : `: ${reason}`}; ${cure}`,
    );
  }

  async #setUp(entry: AssignedEntry, signal: AbortSignal): Promise<Readiness> {
    const launch = this.#wholeLaunch("setup");
    const { setup } = launch;
    if (setup === null) return READY;
    const job = { id: entry.job, spec: entry.spec };
    this.#activity = `is running the job's set-up command; see gpumesh job logs ${nameComponent(job)} --command ${setup.name}`;
    const image =
      entry.spec.container && (await this.#context.executor.openContainer(this.#plan.handle, signal));
    const { handle, setupLayer, setups } = this.#plan;
    const inputs = { ...entry.spec, imageId: image?.resolved?.id };
    const submit = nameSubmit(mainId(job), entry.spec, entry.attempt.number);
    const results = setupLayer?.path ?? setups;
    const argv = setupWords(inputs, results, handle.id, submit, setup.argv, REQUEST_LINK_NAME);
    const { executor, storage } = this.#context;
    const ended = this.#endOf({ ...setup, argv }, signal, launch);
    const mountOverlay = (): Promise<Readiness> =>
      protectSetupCache(this.#context, this.#plan).begin(entry, signal);
    const served = await serveSetup({ handle, ended, storage, mountOverlay }, signal);
    if (served.kind === "refused") {
      await executor.stop(handle, setup.name, 0);
      await ended;
      return served;
    }
    const exit = await ended;
    return readyUnless(exit.code === 0 ? null : setupFailure(nameComponent(job), exit, entry.attempt.inputs));
  }

  /** Runs the others one after the other. Returns why one failed, or null. */
  async #failure(signal: AbortSignal): Promise<string | null> {
    const launch = this.#wholeLaunch("job");
    const { preparation, programs, check: question, environment } = launch;
    this.#activity = null;
    if (preparation !== null) {
      this.#activity = "is running the job's preparation";
      const { code, reason } = await this.#endOf(preparation, signal, launch);
      const failure = `the job's preparation ended with exit code ${code}`;
      if (code !== 0) return reason === null ? failure : `${failure}: ${reason}`;
    }
    if (programs.length === 0 && question === null) return null;
    const argv = ["/bin/sh", "-c", `${question ?? ""}\n${CHECK_SCRIPT}`, "sh", ...programs];
    const { code, reason } = await this.#endOf({ name: PROGRAM_CHECK, argv, environment }, signal, launch);
    if (code === 0) return null;
    return (
      reason ?? `the check for ${programs.join(", ") || "the job's environment"} ended with exit code ${code}`
    );
  }

  /** With the secrets. */
  #wholeLaunch(of: "job" | "setup"): PartLaunch {
    const { jobLaunch, setupLaunch = jobLaunch } = this.#plan.withSecrets(this.#secrets.values);
    const launch = of === "job" ? jobLaunch : setupLaunch;
    if (launch.kind === "refused") throw new Error(launch.reason);
    return launch;
  }

  async #endOf(command: Command, signal: AbortSignal, launch: PartLaunch): Promise<ReportedExit> {
    const { handle, owner } = this.#plan;
    const { executor, deadlineMs } = this.#context;
    const { name } = command;
    const output = outputFilesOf(this.#plan.launch, handle.dir, name);
    const untilMs = deadlineMs();
    if (untilMs === 0 && !this.#wereBegun) throw noDeadlineAhead(handle);
    this.#isRunning = true;
    await executor.setDeadline(handle, untilMs);
    await executor.start(handle, await toCommandSpec(command, launch, this.#plan));
    this.#work = watchWork(() => measureWork(executor, handle, name, output));
    const exit = await executor.wait(handle, name, signal).finally(this.#work.stop);
    if (exit.endedBy === "deadline")
      throw new Error("this node lost contact with the mesh while preparing the job, and its lease expired");
    return reportedExit(name, exit, { ...output, owner }, true, this.#secrets);
  }
}

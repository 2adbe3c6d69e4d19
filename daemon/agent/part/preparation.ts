import { dirname } from "node:path";
import { isWorthReporting } from "../../../model/job/idle-times.ts";
import { FetchTime } from "./fetch-time.ts";
import { listStorage } from "../../../model/secrets/secret.ts";
import { restoreShortPath } from "../../executor/short-path.ts";
import type { GpuHolder } from "../gpus/gpu-watch.ts";
import type { AssignedEntry } from "../ledger.ts";
import { linkCompileCache } from "./hooks/compile-cache.ts";
import { linkFolders } from "./hooks/links.ts";
import { trackRestored, trackTree } from "./hooks/tree-changes.ts";
import type { PartContext } from "./part-context.ts";
import type { PartPlan } from "./part-plan.ts";
import type { PartSecrets } from "./part-secrets.ts";
import { checkpointOf, restoreBeside } from "./hooks/checkpoint.ts";
import { codeOf } from "./hooks/code.ts";
import { containerOf } from "./hooks/container.ts";
import { dataOf } from "./hooks/data.ts";
import { bringEnvironment } from "./hooks/environment.ts";
import { filesOf } from "./hooks/files.ts";
import { keepHomeFiles, markHome } from "./hooks/home-files.ts";
import { HubHook } from "./hooks/hub.ts";
import { inputsOf } from "./hooks/inputs.ts";
import { JobCommands } from "./hooks/job-commands.ts";
import { noteMarkedFile } from "./hooks/marked-file.ts";
import { freePorts } from "./hooks/ports.ts";
import { protectSetupCache, useSetupCache } from "./hooks/setup-cache.ts";
import { awaitFirstDir, linkCode, offerCode, reportOnCode } from "./hooks/shared-code.ts";
import { linkFolder, offerFolder } from "./hooks/shared-folder.ts";
import { VolumesHook } from "./hooks/volumes.ts";
import { joinAttemptFolder } from "./hooks/empty-folder.ts";
import { resultsOf } from "./hooks/results.ts";
import {
  beginAll,
  inTurn,
  listHooks,
  READY,
  readyUnless,
  saveAll,
  together,
  type Readiness,
  type PreparationHook,
  type Step,
} from "./hooks/hook.ts";
import { copyData } from "./hooks/own-copy.ts";
import { applyPool } from "./hooks/pool.ts";
import { bringItems } from "./hooks/items.ts";
import { copyProjectData, placeProjectData, serveProjectData } from "./hooks/project-data.ts";

/** What a node does for a part before any rank starts, and after the last one has ended. */
export class Preparation {
  readonly #context: PartContext;
  readonly #plan: PartPlan;
  readonly #secrets: PartSecrets;
  /** Null for a part that this node refuses at once. */
  readonly #commands: JobCommands | null = null;
  readonly #volumes: VolumesHook;
  readonly #hub: HubHook;
  readonly #fetchTime = new FetchTime();
  readonly #steps: Step = inTurn();
  /** The same, flat. They are undone in the opposite order. */
  readonly #hooks: readonly PreparationHook[] = [];

  /** @param onStored as for `checkpointOf` */
  constructor(
    context: PartContext,
    plan: PartPlan,
    secrets: PartSecrets,
    holder: GpuHolder,
    onStored: () => Promise<void>,
  ) {
    this.#context = context;
    this.#plan = plan;
    this.#secrets = secrets;
    const { launch } = plan;
    this.#volumes = new VolumesHook(context, plan, secrets);
    this.#hub = new HubHook(context, plan, secrets);
    if (launch.kind === "refused") return;
    const commands = new JobCommands(context, plan, launch, secrets);
    this.#commands = commands;
    const freeGpus: PreparationHook = {
      // Commands of an earlier daemon may use the GPUs now. They began after it had proven them free.
      begin: async (_, signal) =>
        readyUnless(
          commands.wereBegun ? null : (plan.gpuRefusal ?? (await context.gpus.refusal(holder, signal))),
        ),
    };
    const network: PreparationHook = { begin: context.findNetwork };
    const own = [freePorts(launch.ports), filesOf(context, plan, launch), network];
    const fetching = (hook: PreparationHook): PreparationHook => this.#fetchTime.of("fetch", hook);
    const checkpoint = this.#fetchTime.of("restore", checkpointOf(context, plan, secrets, onStored));
    const dataIsThere = Promise.withResolvers<void>();
    const noteData: PreparationHook = { begin: async () => (dataIsThere.resolve(), READY) };
    // Each of these lays its files over those before it.
    const workingDirectory = inTurn(
      linkCode(plan, "before setup"),
      fetching(codeOf(context, plan)),
      resultsOf(context),
      // It saves after the checkpoint, which may have only seconds, and before the results go to other nodes.
      keepHomeFiles(context, plan),
      joinAttemptFolder(context, plan),
      fetching(inputsOf(context, plan)),
      placeProjectData(plan),
      trackTree(context, plan),
      together(checkpoint, linkCompileCache(plan)),
    );
    this.#steps = inTurn(
      // It saves last, because it waits for the leader.
      reportOnCode(context, plan),
      offerFolder(context, plan),
      // Folders of the job may be on a volume.
      this.#volumes,
      awaitFirstDir(),
      linkFolder(context, plan),
      together(
        inTurn(fetching(dataOf(context)), noteData),
        fetching(bringEnvironment(context)),
        inTurn(
          // A prolog needs free GPUs, and may make files that the container mounts.
          plan.hasPoolSettings
            ? inTurn(freeGpus, applyPool(context, plan), together(...own))
            : together(freeGpus, ...own),
          useSetupCache(context, plan),
          together(
            fetching(containerOf(context, plan, () => secrets.login, dataIsThere.promise)),
            workingDirectory,
          ),
        ),
      ),
      together(linkFolders(context, plan), copyData(context, plan)),
      copyProjectData(context, plan),
      serveProjectData(context, plan),
      this.#hub,
      commands.setup,
      protectSetupCache(context, plan),
      linkCode(plan, "after setup"),
      commands,
      // Each attempt runs those commands on a fresh copy, so no snapshot needs their files.
      restoreBeside(context, plan),
      trackRestored(plan),
      noteMarkedFile(context, plan),
      // The cache of a setup must not take up the files that other nodes write.
      offerCode(context, plan),
      // A setup that saw the files of a batch would run again for each task.
      fetching(bringItems(context, plan)),
      // The files of the setup are no results.
      markHome(context, plan),
    );
    this.#hooks = listHooks(this.#steps);
  }

  /** The current slow activity, such as `is pulling IMAGE`; null for none. */
  get activity(): string | null {
    for (const step of this.#hooks) {
      const activity = step.activity?.() ?? null;
      if (activity !== null) return activity;
    }
    return null;
  }

  /** As `JobCommands.idleMs`, since the last pause. The node's own steps are never idle: they have timeouts. */
  get idleMs(): number {
    return Math.floor(Math.min(this.#commands?.idleMs ?? 0, this.#context.runningMs()));
  }

  /** True if the command of this name, which an earlier daemon has begun, belongs to the preparation. */
  adopt(command: string): boolean {
    return this.#commands?.adopt(command) === true;
  }

  /** Answers the commands that an earlier daemon has left running. */
  serveAgain(entry: AssignedEntry): void {
    this.#hub.adopt(entry);
  }

  /** Stops answering them: this daemon ends. */
  leave(): void {
    void this.#hub.release();
  }

  /** Returns what the part reports. Safe to repeat; if it throws, call it again with the next lease. */
  async begin(entry: AssignedEntry, signal: AbortSignal): Promise<Readiness> {
    const { jobsDir, paths } = this.#context;
    if (this.#plan.launch.kind === "refused") return this.#plan.launch;
    if (this.#secrets.fault !== null) return readyUnless(this.#secrets.fault);
    const { jobLaunch } = this.#plan.withSecrets(this.#secrets.values);
    if (jobLaunch.kind === "refused") return jobLaunch;
    if (
      entry.attempt.pool?.cloudIdentity !== true &&
      listStorage(entry.spec).some(({ identity }) => identity)
    )
      return readyUnless("the job uses the machine's cloud identity, which its pool no longer allows");
    if (paths.short !== undefined) restoreShortPath(dirname(paths.short.jobsDir), dirname(jobsDir));
    const readiness = await beginAll(this.#steps, entry, signal);
    const { ms: fetchMs } = this.#fetchTime;
    return readiness.kind === "prepared" && isWorthReporting(fetchMs) ? { ...readiness, fetchMs } : readiness;
  }

  /** Looks after the volumes that an earlier daemon has mounted. */
  async resume(entry: AssignedEntry, signal: AbortSignal): Promise<void> {
    await this.#volumes.begin(entry, signal);
  }

  /** Sets the deadline of the helpers that it has started outside the job's own commands. */
  async setDeadline(deadlineMs: number): Promise<void> {
    await this.#volumes.setDeadline(deadlineMs);
  }

  /** Kills those helpers. */
  async kill(): Promise<void> {
    await this.#volumes.kill();
  }

  /** Frees processes of the job that do not end because they wait for a volume. */
  async free(): Promise<void> {
    await this.#volumes.free();
  }

  /** As `PreparationHook.release`. */
  async release(entry: AssignedEntry): Promise<void> {
    for (const step of this.#hooks.toReversed()) await step.release?.(entry);
  }

  /** Brings to safety what the job has written. Returns why that failed, or null. */
  async save(entry: AssignedEntry): Promise<string | null> {
    return saveAll(this.#steps, entry);
  }

  /** Saves what the next job could change. True if that job may begin. */
  async saveBeforeNextJob(entry: AssignedEntry): Promise<boolean> {
    for (const step of this.#hooks) if (await step.saveBeforeNextJob?.(entry)) return false;
    return true;
  }

  /** Removes what nobody needs of an attempt that has ended. */
  async end(entry: AssignedEntry): Promise<void> {
    for (const step of this.#hooks.toReversed()) await step.end?.(entry);
  }
}

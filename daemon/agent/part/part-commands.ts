import type { JobSpec, ReportedExit } from "../../../model/job/job.ts";
import type { LaunchResult, PartLaunch, TaskLaunch } from "../../../launch/launch.ts";
import type { CommandExit, PartHandle } from "../../executor/executor.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { notSaved, reportedExit } from "./command-exit.ts";
import { toCommandSpec, type Command } from "./command-spec.ts";
import type { PartContext } from "./part-context.ts";
import { PartExits } from "./part-exits.ts";
import {
  isUserCommand,
  outputFilesOf,
  type OutputFiles,
  type PartPlan,
  type Surroundings,
} from "./part-plan.ts";
import type { PartSecrets } from "./part-secrets.ts";
import { withAdvice } from "./exit-advice.ts";
import { countFailedItems } from "./map/item-list.ts";
import { classifySavers, type SaversEnd } from "../../../model/job/savers.ts";
import { ON_PREEMPT } from "./on-preempt.ts";
import { READY_COMMAND } from "./ready-watch.ts";

const WATCH_RETRY_MS = 1_000;

interface PartCommandsOptions {
  readonly context: Pick<PartContext, "executor" | "log">;
  readonly plan: PartPlan;
  readonly entry: AssignedEntry;
  readonly secrets: PartSecrets;
  readonly onExit: (exit: ReportedExit) => void;
}

/** The commands of one part from its start on: its tasks, and those that remote shells and users run beside them. */
export class PartCommands {
  readonly exits: PartExits;
  readonly #context: PartCommandsOptions["context"];
  readonly #handle: PartHandle;
  #plan: PartPlan;
  readonly #secrets: PartSecrets;
  readonly #onExit: PartCommandsOptions["onExit"];
  readonly #spec: JobSpec;
  /** Commands that this daemon or an earlier one has started. */
  readonly #started = new Set<string>();
  /** As the executor has given them. */
  readonly #recorded = new Map<string, CommandExit>();
  readonly #watching = new AbortController();

  constructor({ context, plan, entry, secrets, onExit }: PartCommandsOptions) {
    this.#context = context;
    this.#handle = plan.handle;
    this.#plan = plan;
    this.#secrets = secrets;
    this.#onExit = onExit;
    this.#spec = entry.spec;
    this.exits = new PartExits(entry, this.#tasks);
  }

  /** With the paths that the job sees, and without its secrets. */
  get launch(): LaunchResult {
    return this.#plan.jobLaunch;
  }

  /** The same with its secrets, from which commands start. Throws while these are not known. */
  get wholeLaunch(): PartLaunch {
    const { jobLaunch } = this.#plan.withSecrets(this.#secrets.values);
    if (jobLaunch.kind === "refused") throw new Error(jobLaunch.reason);
    return jobLaunch;
  }

  /** The next commands start by this plan. */
  replan(plan: PartPlan): void {
    this.#plan = plan;
  }

  get started(): ReadonlySet<string> {
    return this.#started;
  }

  /** Aborts when the commands are no longer watched. */
  get watching(): AbortSignal {
    return this.#watching.signal;
  }

  task(name: string): TaskLaunch | undefined {
    return this.#tasks.find((task) => task.name === name);
  }

  async runTask(name: string): Promise<void> {
    const launch = this.wholeLaunch;
    const task = launch.tasks.find((one) => one.name === name);
    if (task === undefined) throw new Error(`attempt ${this.#handle.id} has no task ${name}`);
    await this.#run(task, launch);
  }

  /** Runs a shell line. It may export tokens, so it stays out of the arguments, which all users of the node can read. */
  async runLine(
    name: string,
    line: string,
    { task, toolkit, environment: added }: Surroundings,
  ): Promise<void> {
    const launch = toolkit ? this.#plan.withToolkit(toolkit, this.#secrets.values) : this.wholeLaunch;
    if (launch.kind === "refused") throw new Error(launch.reason);
    const { environment } = launch.tasks.find((one) => toolkit !== undefined || one.name === task) ?? launch;
    const argv = ["/bin/sh", "-c", 'eval "unset GPUMESH_LINE; $GPUMESH_LINE"'];
    await this.#run(
      { name, argv, environment: { ...environment, ...added, GPUMESH_LINE: line } },
      { ...launch, literals: [...launch.literals, "GPUMESH_LINE"] },
    );
  }

  /** Waits for the end of a command that has started. */
  watch(name: string): void {
    this.#started.add(name);
    const signal = this.watching;
    this.#context.executor.wait(this.#handle, name, signal).then(
      async (exit) => this.#onExit(await this.#reported(name, exit)),
      (error: unknown) => {
        if (signal.aborted) return;
        this.#context.log(
          `cannot watch command ${name} of attempt ${this.#handle.id}, retrying: ${String(error)}`,
          "warn",
        );
        setTimeout(() => {
          if (!signal.aborted) this.watch(name);
        }, WATCH_RETRY_MS).unref();
      },
    );
  }

  /** Stops watching the commands, which go on. */
  leave(): void {
    this.#watching.abort();
  }

  async exitOf(name: string, signal?: AbortSignal): Promise<ReportedExit> {
    const known = this.exits.get(name);
    return known ?? this.#reported(name, await this.#context.executor.wait(this.#handle, name, signal));
  }

  /** Reads the exits of all commands that had started. The part is gone, so each exit is on record. */
  async collectExits(): Promise<void> {
    for (const name of this.#started) {
      if (!this.exits.has(name)) this.exits.add(await this.exitOf(name));
    }
  }

  /**
   * Null for a command that this part does not have.
   *
   * @param isOver nothing of the part runs any more
   */
  log(command: string, isOver: boolean): CommandLog | null {
    const hasEnded = this.exits.has(command);
    const isSetup = this.launch.kind === "launch" && this.launch.setup?.name === command;
    if (this.task(command) === undefined && !this.#started.has(command) && !hasEnded && !isSetup) return null;
    const name = `${this.#handle.id}/${command}`;
    return { ...this.#outputFiles(command), name, owner: this.#plan.owner, ended: hasEnded || isOver };
  }

  /** The names of all commands whose output can be read: the tasks, and what users have run here. */
  names(): readonly string[] {
    return [...this.#tasks.map(({ name }) => name), ...this.ofUsers()];
  }

  /** The names of all that users have run here. */
  ofUsers(): readonly string[] {
    return [...this.#started].filter(isUserCommand);
  }

  /** The names of those that may run its ranks. */
  ofJob(): readonly string[] {
    return [...this.#started].filter(
      (name) => !isUserCommand(name) && name !== ON_PREEMPT && name !== READY_COMMAND,
    );
  }

  /** Ask this after `collectExits`. A remote command that has ended by itself has given its code to its caller. */
  classifySavers(): SaversEnd {
    const exits = this.ofJob().flatMap((name) => {
      const exit = this.#recorded.get(name) ?? this.exits.get(name);
      return exit === undefined || (exit.endedBy === "itself" && this.task(name) === undefined) ? [] : exit;
    });
    return classifySavers(exits);
  }

  async #run(command: Command, launch: PartLaunch): Promise<void> {
    await this.#context.executor.start(this.#handle, await toCommandSpec(command, launch, this.#plan));
    this.watch(command.name);
  }

  get #tasks(): readonly TaskLaunch[] {
    return this.launch.kind === "launch" ? this.launch.tasks : [];
  }

  async #reported(name: string, exit: CommandExit): Promise<ReportedExit> {
    this.#recorded.set(name, exit);
    const log = { ...this.#outputFiles(name), owner: this.#plan.owner };
    const isTask = this.task(name) !== undefined;
    const plain = await reportedExit(name, exit, log, isTask, this.#secrets);
    if (!isTask) return plain;
    const reported = withAdvice(plain, this.#spec, this.#plan.setup.user);
    if (this.#spec.items === undefined) return reported;
    return countFailedItems(this.#handle.dir, log.owner).then(
      (failedItems) => ({ ...reported, failedItems }),
      (error: unknown) => ({
        ...notSaved(`cannot read the list of failed items: ${String(error)}`),
        command: name,
      }),
    );
  }

  #outputFiles(name: string): OutputFiles {
    return outputFilesOf(this.#plan.launch, this.#handle.dir, name);
  }
}

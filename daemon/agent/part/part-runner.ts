import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stopsOnlyAtMark } from "../../../model/job/declared-saves.ts";
import { isWorthReporting } from "../../../model/job/idle-times.ts";
import type { PartActivity } from "../../../proto/gen/gpumesh/v1/PartActivity.ts";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import type { PartReport } from "../../../model/job/part-report.ts";
import { gpuPartOf, type GpuPart } from "../../../model/job/gpu-part.ts";
import type { GangInterface } from "../../../model/node/network-survey.ts";
import type { ReportedExit, Part } from "../../../model/job/job.ts";
import { REMOTE_FOLDER_NAME, STOP_FILE_NAME } from "../../../launch/layout.ts";
import { onItsNetwork } from "../../../launch/gang.ts";
import { partOfHost } from "../../../launch/mpi.ts";
import { partOfSetup, setupCommand } from "../../../model/job/setup-command.ts";
import { noDeadlineAhead, setDeadlineIfOpen, type PartHandle } from "../../executor/executor.ts";
import { CheckpointWatch } from "./checkpoint-watch.ts";
import { notSaved, notStarted } from "./command-exit.ts";
import type { GpuHolder } from "../gpus/gpu-watch.ts";
import { dumpPart } from "./hang-dump.ts";
import { watchOutput, type WorkWatch } from "./command-work.ts";
import { HangWatch } from "./hang-watch.ts";
import type { CheckpointLocation } from "./job-storage.ts";
import type { AssignedEntry, StopNotice } from "../ledger.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { beginHashing, hasNoResults, syncResults } from "./hooks/results.ts";
import { ON_PREEMPT, reservedForSigtermMs, withPreemptLog } from "./on-preempt.ts";
import { PartCommands } from "./part-commands.ts";
import type { PartContext } from "./part-context.ts";
import type { PartExits } from "./part-exits.ts";
import { isUserCommand, planPart, type PartPlan, type Surroundings } from "./part-plan.ts";
import { PartSecrets } from "./part-secrets.ts";
import { LimitWatch } from "./limit-watch.ts";
import { mayReport } from "./may-report.ts";
import { stoppedReport } from "./part-status.ts";
import { Preparation } from "./preparation.ts";
import { ReadyWatch } from "./ready-watch.ts";
import { hasNoRankBegun } from "./rank-mark.ts";
import { writeNoticeFile } from "./notice-file.ts";
import { checkpointLocation } from "./hooks/checkpoint.ts";
import { UsageLog } from "./usage-log.ts";
import { TcpWatch } from "../network/tcp-watch.ts";
import type { MetricWatch } from "../metrics/metric-watch.ts";
import { watchTrial } from "../metrics/watch-trial.ts";
import { markIfRebooted } from "../../artifacts/results/reboot-mark.ts";
import { hasLeftCode } from "../tunnel/kept-children.ts";
import { readBootId } from "../../executor/boot-clock.ts";
import { GangStop } from "./gang-stop.ts";
import { noteStop } from "./stop-notice.ts";

/** Keeps the list of exits within what a report and a ledger entry may hold. */
export const REMOTE_COMMANDS_MAX = 4_096;

/**
 * One attempt's part on this node, from its assignment to its last entry in the ledger. An order may come twice and in any
 * phase; it is carried out once. Operations on one part never overlap: the ledger sees them in the order in which they came.
 *
 * The part's phase is the kind of its ledger entry, so a restarted daemon finds it: `assigned` while it is prepared, `started`
 * from just before its first task, and `stopped` once nothing of it is left. An order to stop may come in either of the first
 * two. It is kept only in memory, because the leader repeats it. `mayReport` says what each phase tells the leader.
 */
export class PartRunner implements GpuHolder {
  readonly gpus: readonly string[];
  readonly gpuPart: GpuPart | null;
  /** The uid of its user; null for the daemon's own. */
  readonly owner: number | null;
  readonly secrets: PartSecrets;
  readonly marks: CheckpointWatch;
  readonly readiness: ReadyWatch;
  /** As in the newest order to stop. */
  mayRelease = false;
  readonly #context: PartContext;
  readonly #plan: PartPlan;
  readonly #handle: PartHandle;
  readonly #preparation: Preparation;
  readonly #commands: PartCommands;
  readonly #hangs: HangWatch;
  readonly #gangStop: GangStop;
  #output: WorkWatch | null = null;
  readonly #limits: LimitWatch;
  readonly #usage: UsageLog;
  readonly #metric: MetricWatch | null;
  readonly #tcp = new TcpWatch();
  #entry: AssignedEntry;
  #report: PartReport | null;
  /** As in the entry, but set before that is written; Infinity for none. */
  #killAt: number;
  /** The kernel reports a failed write to one sync only. */
  #unsynced: string | null = null;
  /** As in the entry, but set before that is written. */
  #notice: StopNotice | undefined;
  #noticeRecorded: Promise<void> | null = null;
  /** Aborts with the order to stop. */
  readonly #ending = new AbortController();
  readonly #operations = new SerialQueue();

  constructor(context: PartContext, entry: AssignedEntry) {
    this.#context = context;
    this.#entry = entry;
    this.#report = entry.kind === "stopped" ? stoppedReport(entry) : null;
    this.#killAt = entry.killAt ?? Infinity;
    this.#notice = entry.notice;
    this.gpus = entry.isReleased ? [] : (entry.attempt.parts[entry.partIndex]?.gpus ?? []);
    this.gpuPart = gpuPartOf(entry.spec.shape);
    const plan = planPart(context, entry);
    this.#plan = plan;
    this.#handle = plan.handle;
    this.owner = plan.owner;
    const secrets = new PartSecrets(entry.spec);
    this.secrets = secrets;
    this.#preparation = new Preparation(context, plan, secrets, this, () => this.#releaseEarly());
    const onExit = (exit: ReportedExit): void => this.#exited(exit);
    this.#commands = new PartCommands({ context, plan, entry, secrets, onExit });
    this.#gangStop = new GangStop(context, entry, plan.handle, this.#commands);
    const pace = stopsOnlyAtMark(entry.spec) ? "prompt" : "lazy";
    this.marks = new CheckpointWatch(plan.handle.dir, (saved) => this.#setReport(saved), pace);
    this.#hangs = new HangWatch(context.executor, plan.handle, entry, {
      gpus: () => ({
        idleMs: context.gpus.idleMs(this),
        // A shared GPU may be busy with another job.
        isBusy:
          this.gpuPart === null && context.gpus.useBy(this).some(({ gpuPercent }) => (gpuPercent ?? 0) > 0),
      }),
      dump: () => dumpPart(this, context.log),
      runningMs: context.runningMs,
    });
    this.#metric = watchTrial(context, entry, plan);
    this.readiness = new ReadyWatch(context, this);
    this.#limits = new LimitWatch(context, plan.handle, entry);
    this.#usage = new UsageLog(plan.handle.dir, plan.owner, () => context.gpus.useBy(this));
  }

  get entry(): AssignedEntry {
    return this.#entry;
  }

  get setup(): PartPlan["setup"] {
    return this.#plan.setup;
  }

  get handle(): PartHandle {
    return this.#handle;
  }

  get checkpointLocation(): CheckpointLocation | null {
    return checkpointLocation(this.#entry, this.#plan, this.#context);
  }

  get exits(): PartExits {
    return this.#commands.exits;
  }

  /** The variables with which a remote command starts, without the secrets. */
  get environment(): Readonly<Record<string, string>> {
    const { launch } = this.#commands;
    return launch.kind === "refused" ? {} : launch.environment;
  }

  /** The same with the secrets. Throws while these are not known. */
  get wholeEnvironment(): Readonly<Record<string, string>> {
    return this.#commands.wholeLaunch.environment;
  }

  /** Its ranks go on when the node's lease ends, and the job waits until the node is back or proven dead. */
  get isNeverFenced(): boolean {
    return this.#entry.attempt.onNodeLost === "wait" && this.#entry.kind !== "assigned";
  }

  /** An order to stop has come: from now on the part starts nothing, and reports only its end. */
  get isEnding(): boolean {
    return this.#ending.signal.aborted || this.#entry.kind === "stopped";
  }

  /** It is being stopped before its end, or a task has not ended well. */
  get isInterrupted(): boolean {
    const { exits, isEnding } = this;
    const hasFailed = exits
      .reportable(isEnding)
      .some(({ code, endedBy }) => code !== 0 || endedBy !== "itself");
    return hasFailed || (isEnding && !exits.areComplete);
  }

  /** `12.1` for attempt 1 of job 12. */
  get name(): string {
    return this.#handle.id;
  }

  /** What takes long before the start, or has done nothing for long after it; null if nothing does. */
  get activity(): PartActivity | null {
    const warning = this.isEnding || this.#hangs.activity !== null ? null : this.#tcp.warning;
    const text = this.#preparation.activity ?? warning;
    const preparationIdleMs = this.#preparation.idleMs;
    if (preparationIdleMs > 0)
      return this.secrets.mask({ text: text ?? "is checking the job's programs", preparationIdleMs });
    return this.secrets.mask(text === null ? this.#hangs.activity : { text, stillSinceMs: 0 });
  }

  /** For how long its ranks have written no output; null before the start, and without GPUs. */
  get silentMs(): number | null {
    return this.#output?.idleMs() ?? null;
  }

  /** The trial's metric so far; null for none, and once the report of the stop carries it. */
  get reading(): MetricWatch["reading"] {
    return this.#entry.kind === "started" ? (this.#metric?.reading ?? null) : null;
  }

  /**
   * Whether a user has an ssh or exec session here. Its command also runs while its caller is away, and under the next
   * daemon. Processes that an ended session has left behind do not count.
   */
  get hasSession(): boolean {
    return this.userCommands().some((name) => !this.exits.has(name) && !hasLeftCode(this, name));
  }

  /** As in `GangStop`. */
  get haveSaversEnded(): boolean {
    return this.#gangStop.haveSaversEnded;
  }

  /** Where remote commands have their files. */
  get remoteFolder(): string {
    return join(this.#handle.dir, REMOTE_FOLDER_NAME);
  }

  /** For how long it has not been paused; 0 while it is. */
  runningMs(): number {
    return this.#context.runningMs();
  }

  /** Until when it may run, on the boot clock; 0 while it is paused. */
  deadlineMs(): number {
    return this.#context.deadlineMs();
  }

  pids(): readonly number[] {
    return this.#context.executor.pids(this.#handle);
  }

  /** What the leader should know now; null while there is nothing to report. */
  report(): PartReport | null {
    return this.#report;
  }

  /** Makes the part ready for its start. Safe to repeat. If it throws, call it again with the next lease. */
  prepare(): Promise<void> {
    return this.#operations.run(async () => {
      await this.#makeReady();
    });
  }

  /** Sets the interfaces over which the ranks talk, one for each part. To be called before the start. */
  useInterfaces(interfaces: readonly GangInterface[]): Promise<void> {
    return this.#operations.run(async () => {
      if (this.#entry.kind !== "assigned") return;
      this.#entry = { ...this.#entry, attempt: { ...this.#entry.attempt, interfaces } };
      this.#commands.replan(planPart(this.#context, this.#entry));
    });
  }

  /**
   * Starts the tasks, and first repeats the preparation of an earlier daemon. Each start is idempotent by its name, so a
   * restarted daemon continues with this call too. Nothing starts while it does not know the job's secrets. A task that
   * cannot be started counts as ended with 125. Throws if the ledger or the deadline cannot be written: call again.
   */
  start(): Promise<void> {
    return this.#operations.run(async () => {
      if (this.#entry.kind === "assigned") {
        if (!(await this.#makeReady())) return;
        await this.#write({ ...this.#entry, kind: "started", bootId: readBootId() });
      }
      const { launch, watching, started } = this.#commands;
      if (launch.kind === "refused" || this.#entry.kind !== "started") return;
      this.#hangs.begin(watching, started, (name) => this.log(name));
      if (this.gpus.length > 0)
        this.#output ??= watchOutput(
          watching,
          started,
          (name) => this.log(name),
          () => this.pids(),
        );
      this.marks.begin(watching);
      this.#limits.begin(watching);
      this.#usage.begin(watching);
      this.#metric?.begin(watching);
      if (this.#entry.attempt.parts.length > 1) this.#tcp.begin(watching);
      this.#watchDirectory();
      const deadlineMs = this.#context.deadlineMs();
      if (deadlineMs === 0) throw noDeadlineAhead(this.#handle);
      await this.#context.executor.setDeadline(this.#handle, deadlineMs);
      if (!this.secrets.areKnown) return;
      await this.#preparation.resume(this.#entry, this.#ending.signal);
      for (const { name } of launch.tasks) if (this.isEnding || !(await this.#startTask(name))) return;
      this.readiness.begin(watching);
    });
  }

  /** Watches the commands that an earlier daemon of this node started. */
  adopt(commandNames: readonly string[]): void {
    try {
      if (this.#entry.kind === "started") markIfRebooted(this.#handle.dir, this.owner, this.#entry.bootId);
    } catch (error) {
      this.#context.log(
        `cannot note that a reboot may have truncated the files of attempt ${this.name}: ${String(error)}`,
        "error",
      );
    }
    this.#preparation.serveAgain(this.#entry);
    for (const name of commandNames) if (!this.#preparation.adopt(name)) this.#commands.watch(name);
    const place = this.checkpointLocation;
    if (place !== null) this.#context.storage.checkpoints.adopt(place);
  }

  /** Stops watching the commands, which go on: this daemon ends. */
  leave(): void {
    this.#preparation.leave();
    this.#commands.leave();
  }

  /** Runs a command line that is not in the launch, as a part of the job. A second call with the same name attaches to it. */
  runRemote(name: string, commandLine: string, surroundings: Surroundings = {}): Promise<void> {
    const run = async (): Promise<void> => {
      const { launch, started } = this.#commands;
      if (started.has(name)) return;
      if (this.#entry.kind !== "started" || this.isEnding || launch.kind === "refused")
        throw new Error(`attempt ${this.#handle.id} is not running on this node`);
      if (started.size >= REMOTE_COMMANDS_MAX)
        throw new Error(
          `attempt ${this.#handle.id} has reached the limit of ${REMOTE_COMMANDS_MAX} remote commands on this node`,
        );
      await this.#commands.runLine(name, commandLine, surroundings);
      if (isUserCommand(name)) this.#context.onActivity?.();
    };
    // The stop may be waiting for the caller to exit, so the answer must not wait for the stop.
    return this.isEnding ? run() : this.#operations.run(run);
  }

  /** Ends a remote command, after a start that may still be under way. */
  async stopRemote(name: string, graceMs: number): Promise<void> {
    await this.#operations.settled();
    await this.#context.executor.stop(this.#handle, name, graceMs);
  }

  waitRemote(name: string, signal: AbortSignal): Promise<ReportedExit> {
    return this.#commands.exitOf(name, signal);
  }

  /** As `PartExits.doubt`. */
  doubt(): () => void {
    const believe = this.exits.doubt();
    return () => {
      believe();
      this.#reportIfDone();
    };
  }

  /** The leader has settled the report that the tasks have ended. */
  exitsAreTaken(): void {
    this.exits.areTaken = true;
    this.#reportExits();
  }

  /**
   * Begins the grace period with the job's `onPreempt` command, and resolves when it is time for `stop`. Until then the
   * part runs as before, under its lease. Safe to repeat, also by the next daemon. Never rejects.
   */
  async preempt(graceMs: number): Promise<void> {
    const { kind, spec } = this.#entry;
    if (kind !== "started" || spec.onPreempt === undefined) return;
    this.#killAt = Math.min(this.#killAt, Date.now() + graceMs);
    const limitMs = Math.max(0, this.#killAt - Date.now() - reservedForSigtermMs(graceMs));
    const signal = AbortSignal.any([this.#ending.signal, this.#commands.watching]);
    try {
      await Promise.race([this.#runOnPreempt(spec.onPreempt, signal), sleep(limitMs, undefined, { signal })]);
    } catch (error) {
      if (!signal.aborted)
        this.#context.log(`onPreempt of attempt ${this.name} failed: ${String(error)}`, "warn");
    }
  }

  /**
   * Ends all of the attempt here and proves it, checks whether its GPUs are free, writes that to the ledger and only then
   * reports it. Throws if something is left or the ledger cannot be written: call again. Of several calls the earliest KILL
   * counts.
   */
  stop(graceMsMax: number, isOverOnAllNodes = false): Promise<void> {
    const graceMs = Math.max(0, Math.min(graceMsMax, this.#killAt - Date.now()));
    this.#limits.look();
    const announced = this.#announceStop(graceMs, isOverOnAllNodes);
    // An earlier stop may still wait out a longer grace period, and holds the queue.
    if (this.isEnding) this.#context.executor.endPart(this.#handle, graceMs).catch(() => undefined);
    this.#ending.abort();
    return this.#operations.run(async () => {
      if (this.#entry.kind === "stopped") return;
      await announced;
      // SIGTERM does not wait for the disk.
      this.#noticeRecorded ??= this.#recordNotice();
      const exits = this.#limits.withOomKill(await this.#endProcesses(graceMs), (name) =>
        this.exits.serves(name),
      );
      // The metric may be in a file on a volume, which the next steps unmount.
      const reading = await this.#finishMetric(exits);
      // The GPUs are checked before the save, during which the leader may give them away.
      await this.#releaseNode(exits);
      await this.#noticeRecorded;
      const saved = await this.#saveWork(exits);
      await this.#limits.report(exits);
      // The report lets the next attempt begin, so the work must be safe by now.
      await this.#recordStop({ ...saved, ...(reading && { reading }) });
      await this.#cleanUp();
    });
  }

  /** As `Executor.freeze`. */
  freezeUntilStop(forMs: number): Promise<void> {
    return this.#context.executor.freeze(this.#handle, forMs, { untilStop: true });
  }

  /** Passes the part's present deadline on to its commands and helpers. If they were paused, they resume. */
  async followDeadline(): Promise<void> {
    const { executor, deadlineMs } = this.#context;
    const atMs = deadlineMs();
    if (atMs === 0) return;
    await Promise.all([this.#preparation.setDeadline(atMs), setDeadlineIfOpen(executor, this.#handle, atMs)]);
  }

  /**
   * Kills a paused part and its helpers at once, so that nothing of it runs again. It does not wait for other operations,
   * which may wait for a frozen helper. `stop` must follow.
   */
  async kill(): Promise<void> {
    this.exits.killedInPause();
    await Promise.all([this.#context.executor.endPart(this.#handle, 0), this.#preparation.kill()]);
  }

  /** The part whose node has this name in the hostfile. */
  peer(host: string): Part | undefined {
    const { attempt } = this.#entry;
    const index = partOfHost(onItsNetwork(attempt).parts, host) ?? partOfHost(attempt.parts, host);
    return attempt.parts[index ?? -1];
  }

  /** Null for a command that this part does not have. */
  log(command: string): CommandLog | null {
    const { kind } = this.#entry;
    const isSetup = partOfSetup(command) !== null;
    return this.#commands.log(command, kind === "stopped" || (isSetup && kind === "started"));
  }

  /** The logs of its tasks, and of what users have run here. */
  logs(): readonly CommandLog[] {
    return this.#commands.names().flatMap((name) => this.log(name) ?? []);
  }

  /** Logs that may still grow. Those of MPI's remote shells are left out, because their readers need every byte. */
  openLogs(): readonly CommandLog[] {
    const setup = this.log(setupCommand(this.#entry.partIndex)) ?? [];
    return this.logs()
      .concat(setup)
      .filter(({ ended }) => !ended);
  }

  /** The names of all that users have run here. */
  userCommands(): readonly string[] {
    return this.#commands.ofUsers();
  }

  /** Comes before SIGTERM: the job learns its grace period, and the node sees whether the signal cuts a save off. */
  async #announceStop(graceMs: number, isOverOnAllNodes: boolean): Promise<void> {
    const isEarly = this.#commands.started.has(ON_PREEMPT) && !this.exits.has(ON_PREEMPT);
    this.#noteStop(isEarly ? "SIGTERM during onPreempt" : "SIGTERM");
    await Promise.all([
      this.#context.storage.checkpoints.stopping(this.#entry),
      this.#gangStop.begin(isOverOnAllNodes),
      writeNoticeFile(join(this.#handle.dir, STOP_FILE_NAME), this.owner, Date.now() + graceMs),
    ]);
  }

  #noteStop(moment: Parameters<typeof noteStop>[1]): void {
    const entry = { ...this.#entry, ...(this.#notice && { notice: this.#notice }) };
    this.#notice = noteStop(entry, moment, () => this.checkpointLocation?.pids() ?? []);
  }

  /** Lets the next daemon recognise a save on notice. Never rejects: without the record, that daemon takes the save for a guess. */
  async #recordNotice(): Promise<void> {
    const notice = this.#notice;
    if (notice === undefined || notice === this.#entry.notice) return;
    await this.#write({ ...this.#entry, notice }).catch((error: unknown) =>
      this.#context.log(`cannot record the grace period of attempt ${this.name}: ${String(error)}`, "warn"),
    );
  }

  /** Returns how the commands have ended. Throws if a process survives SIGKILL, and then no job gets its GPUs. */
  async #endProcesses(graceMs: number): Promise<readonly ReportedExit[]> {
    const end = await this.#context.executor.endPart(this.#handle, graceMs);
    if (end.kind === "left") {
      const left = end.processes.map((process) => `${process.pid} (${process.command})`).join(", ");
      const reason = `cannot kill these processes of attempt ${this.#handle.id}: ${left}`;
      this.#context.gpus.quarantine(this, reason);
      await this.#preparation.free();
      throw new Error(reason);
    }
    this.#commands.leave();
    await this.#commands.collectExits();
    return this.exits.reportable(true);
  }

  async #finishMetric(exits: readonly ReportedExit[]): Promise<MetricWatch["reading"] | undefined> {
    const hasSucceeded = exits.every(({ code, endedBy }) => code === 0 && endedBy === "itself");
    return this.#entry.kind === "started" ? this.#metric?.finish(hasSucceeded) : undefined;
  }

  /** If an earlier daemon has released the node, another job may run there, so the hooks are not run again. */
  async #releaseNode(exits: readonly ReportedExit[]): Promise<void> {
    if (this.#entry.isReleased) this.#setReport({ kind: "released" });
    else await this.#preparation.release(this.#entry);
    const hasFailed = exits.some(({ code, endedBy }) => code !== 0 && endedBy === "itself");
    await this.#context.gpus.release(this, hasFailed);
  }

  /** Replicates the last checkpoint and syncs the results. A fault becomes one more exit, so that the job cannot succeed. */
  async #saveWork(
    exits: readonly ReportedExit[],
  ): Promise<Pick<AssignedEntry, "exits" | "savers" | "copyMs">> {
    const beganMs = performance.now();
    const ended = {
      ...(this.#entry.kind === "started" && { savers: this.#commands.classifySavers() }),
      ...(this.#notice && { notice: this.#notice }),
    };
    const unsaved = await this.#preparation.save({ ...this.#entry, ...ended, exits });
    const unsynced = (await syncResults(this.#context, this.#entry)) ?? this.#unsynced;
    const copyMs = Math.round(performance.now() - beganMs);
    const fault = unsaved ?? unsynced;
    return {
      ...ended,
      exits: fault === null ? exits : [...exits, notSaved(fault)],
      ...(isWorthReporting(copyMs) && { copyMs }),
    };
  }

  /** The ledger comes first, so that a restarted daemon gives the same report. */
  async #recordStop(outcome: Pick<AssignedEntry, "exits" | "savers" | "copyMs" | "reading">): Promise<void> {
    const noRankBegan = await hasNoRankBegun(this.#entry.spec, this.#handle.dir, this.owner);
    const noResults = await hasNoResults(this.#context, this.#entry);
    await this.#write({
      ...this.#entry,
      ...this.secrets.mask(outcome),
      kind: "stopped",
      ...(noRankBegan && { noRankBegan }),
      ...(noResults && { noResults }),
    });
    this.#setReport(stoppedReport(this.#entry));
  }

  /** No other job waits for these steps. */
  async #cleanUp(): Promise<void> {
    const { executor, log } = this.#context;
    await this.#preparation.end(this.#entry);
    await beginHashing(this.#context, this.#entry);
    // The watcher reads all records each second. What is left of these is removed when the daemon starts again.
    await executor.forgetPart(this.#handle).catch((error: unknown) => log(String(error), "error"));
  }

  /** Lets the leader give the GPUs away while the last checkpoint is replicated. After any fault they stay until the end. */
  async #releaseEarly(): Promise<void> {
    if (!this.mayRelease || this.#entry.kind !== "started" || this.#entry.isReleased) return;
    try {
      if (!(await this.#preparation.saveBeforeNextJob(this.#entry))) return;
      this.#unsynced ??= await syncResults(this.#context, this.#entry);
      if (this.#unsynced !== null) return;
      await this.#write({ ...this.#entry, isReleased: true });
      this.#setReport({ kind: "released" });
    } catch (error) {
      this.#context.log(`attempt ${this.name} keeps its GPUs until its end: ${String(error)}`, "warn");
    }
  }

  /** True when the node is ready for the start. */
  async #makeReady(): Promise<boolean> {
    if (this.#mayReport("prepared") && this.secrets.areKnown)
      this.#setReport(await this.#preparation.begin(this.#entry, this.#ending.signal));
    return !this.isEnding && this.#report?.kind === "prepared";
  }

  /**
   * False if the task cannot be started: then the gang is lost, and the other tasks need not begin.
   */
  async #startTask(name: string): Promise<boolean> {
    if (this.#commands.started.has(name)) return true;
    try {
      await this.#commands.runTask(name);
      return true;
    } catch (error) {
      this.#exited(notStarted(name, error));
      return false;
    }
  }

  async #runOnPreempt(commandLine: string, signal: AbortSignal): Promise<void> {
    this.#watchDirectory();
    await this.#operations.run(() => this.#write({ ...this.#entry, killAt: this.#killAt }));
    await writeNoticeFile(join(this.#handle.dir, STOP_FILE_NAME), this.owner, this.#killAt);
    this.#noteStop("onPreempt");
    await this.#operations.run(() => this.#recordNotice());
    await this.runRemote(ON_PREEMPT, withPreemptLog(commandLine));
    this.exits.add(await this.waitRemote(ON_PREEMPT, signal));
    await this.#context.storage.checkpoints.settle(this.#entry);
  }

  /** Safe to repeat. */
  #watchDirectory(): void {
    const place = this.checkpointLocation;
    if (place !== null) this.#context.storage.checkpoints.watch(place, (mark) => this.marks.noteNamed(mark));
  }

  #exited(exit: ReportedExit): void {
    this.exits.add(exit);
    const graceMs = this.exits.graceMs(exit, this.isEnding);
    if (graceMs === 0) this.#reportExits();
    else if (graceMs !== null) setTimeout(() => this.#reportExits(), graceMs).unref();
    else if (this.#commands.task(exit.command) !== undefined) this.#reportIfDone();
  }

  #reportIfDone(): void {
    if (this.exits.areComplete) this.#reportExits();
  }

  #reportExits(): void {
    if (!this.#mayReport("exited")) return;
    const exits = this.exits.toReport(this.#report);
    if (exits !== null) this.#setReport({ kind: "exited", exits });
  }

  #mayReport(kind: PartReport["kind"]): boolean {
    return mayReport(kind, {
      phase: this.#entry.kind,
      isEnding: this.isEnding,
      reported: this.#report?.kind,
    });
  }

  /** Drops a report that comes too late. */
  #setReport(report: PartReport): void {
    if (!this.#mayReport(report.kind)) return;
    this.#report = this.secrets.mask(report);
    this.#context.onReport();
  }

  async #write(entry: AssignedEntry): Promise<void> {
    await this.#context.ledger.write(entry);
    this.#entry = entry;
  }
}

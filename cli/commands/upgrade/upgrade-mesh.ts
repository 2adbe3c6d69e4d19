import { createReadStream, existsSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { compareWithLastRelease, describeObstacle } from "../../../migration/rolling.ts";
import { note, present, print, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { span } from "../../output/times.ts";
import { visibleLines } from "../../output/visible.ts";
import { digestOn, install, installArchive, lookAt, onEachNode } from "./machine.ts";
import { watchInterruptions } from "./interruptions.ts";
import { planUpgrade, versionOf, type Machine, type Plan, type UpgradeAction } from "./plan.ts";
import { findRollingObstacle } from "./rolling-obstacle.ts";

/** For a machine to load the new version, and for its installer to put the old one back. A busy machine is slow. */
const AWAY_S_MAX = 300;
const BACK_MS_MAX = 60_000;
const LOOK_INTERVAL_MS = 500;
/** A node renews its lease each second. */
const SILENT_MS_MAX = 3_000;
/** A voter that lacks no more of the log than this will have it in a moment. */
const BEHIND_MAX = 1_000;

export interface UpgradeOptions {
  readonly from?: readonly string[];
  readonly except?: readonly string[];
  /** Only prints why the installer must not replace a running daemon, or nothing. */
  readonly forInstaller?: true;
}

/** Goes through the machines of a mesh. Returns the exit code. */
export async function upgradeMesh(
  cli: Cli,
  options: GlobalOptions & UpgradeOptions,
  archives: readonly string[],
): Promise<number> {
  if (options.forInstaller) {
    const obstacle = await withMesh(cli, options, findRollingObstacle);
    if (obstacle !== null) await print(cli, `${describeObstacle(obstacle)}\n`);
    return EXIT.ok;
  }
  const wanted = archives.map(archiveOf);
  const from = options.from ?? [];
  if (from.length > 0 && wanted.length > 0)
    throw new CliError("give archives or --from, not both", EXIT.usage);
  const machines = await withMesh(cli, options, (mesh) => lookAtAll(mesh));
  const names = machines.map(({ name }) => name);
  const unknown = options.except?.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new CliError(`--except: ${unknownName("node", unknown, names)}`, EXIT.usage);
  const timeouts = { answered: AWAY_S_MAX, unanswered: AWAY_S_MAX };
  return withMesh(
    cli,
    options,
    (mesh) => new Upgrade(cli, options, mesh).run(machines, wanted, from),
    timeouts,
  );
}

interface Archive {
  readonly path: string;
  readonly arch: string;
  /** Empty if the name of the file has none. */
  readonly version: string;
}

function archiveOf(path: string): Archive {
  const [, arch] = /-linux-(x64|arm64)\.tar\.gz$/.exec(basename(path)) ?? [];
  if (arch === undefined)
    throw new CliError(
      `${path}: the archive must have its original file name, e.g. gpumesh-VERSION-linux-x64.tar.gz`,
      EXIT.usage,
    );
  if (!existsSync(path)) throw new CliError(`there is no file ${path}`, EXIT.usage);
  return { path, arch, version: /^gpumesh-(.*)-linux-/.exec(basename(path))?.[1] ?? "" };
}

async function lookAtAll(mesh: Mesh): Promise<readonly Machine[]> {
  const nodes = await mesh.nodes();
  const present = nodes.filter(({ state }) => state !== "lost").map(({ name }) => name);
  const looks = await onEachNode(present, (name) => lookAt(mesh, name));
  return nodes.map(({ name, state, raftRole, leader }) => {
    const look = looks.get(name) ?? { kind: "unknown", why: "it is lost" };
    return { name, state, raftRole, leader, look };
  });
}

/** How the upgrade of one machine ended. */
interface Outcome {
  readonly node: string;
  readonly result: "runs it already" | "upgraded" | "excepted" | "left" | "failed" | "not tried";
  readonly reason: string;
}

export class Upgrade {
  readonly #cli: Cli;
  readonly #options: GlobalOptions & UpgradeOptions;
  readonly #mesh: Mesh;
  readonly #outcomes: Outcome[] = [];
  #nameWidth = 0;
  #isStopping = false;

  constructor(cli: Cli, options: GlobalOptions & UpgradeOptions, mesh: Mesh) {
    this.#cli = cli;
    this.#options = options;
    this.#mesh = mesh;
  }

  async run(
    machines: readonly Machine[],
    archives: readonly Archive[],
    from: readonly string[],
  ): Promise<number> {
    this.#nameWidth = Math.max(...machines.map(({ name }) => name.length));
    const release = this.#cli.onInterrupt(() => {
      if (this.#isStopping) process.exit(EXIT.interrupted);
      this.#isStopping = true;
      note(
        this.#cli,
        "Stopping after this machine. Press Ctrl-C again to exit now and leave the machine as it is.",
      );
    });
    try {
      const { except = [] } = this.#options;
      const included = machines.filter(({ name }) => !except.includes(name));
      await this.#requireRolling(archives.map(({ version }) => version));
      const first: string[] = [];
      for (const archive of archives) first.push(await this.#putIn(archive, included));
      const known = first.length === 0 ? machines : await lookAtAll(this.#mesh);
      const plan = planUpgrade(known, first.length === 0 ? from : first, except);
      if (plan.kind === "unclear") throw new CliError(plan.why, EXIT.failed);
      if (first.length === 0) await this.#requireRolling([plan.version]);
      const fallback = plan.steps.find(({ kind }) => kind === "excepted")?.name;
      await this.#carryOut(plan, first);
      if (fallback !== undefined)
        note(
          this.#cli,
          `To finish: gpumesh mesh upgrade. To roll back: gpumesh mesh upgrade --from ${fallback}`,
        );
    } finally {
      release();
    }
    if (this.#options.output === "json") await present(this.#cli, this.#options, this.#outcomes, () => "");
    const isDone = this.#outcomes.every(
      ({ result }) => result === "runs it already" || result === "upgraded" || result === "excepted",
    );
    return isDone ? EXIT.ok : this.#isStopping ? EXIT.interrupted : EXIT.failed;
  }

  /** A rollback, or an upgrade up to the last release, needs no check. */
  async #requireRolling(versions: readonly string[]): Promise<void> {
    if (!versions.some((version) => compareWithLastRelease(version) > 0)) return;
    const obstacle = await findRollingObstacle(this.#mesh);
    if (obstacle !== null) throw new CliError(describeObstacle(obstacle), EXIT.failed);
  }

  /** Puts an archive in on the first machine that can run it, and returns the machine's name. */
  async #putIn({ path, arch }: Archive, machines: readonly Machine[]): Promise<string> {
    const fits = ({ look }: Machine): boolean =>
      look.kind === "installed" && look.installed.arch === arch && look.installed.isRoot;
    const machine = machines.find((each) => fits(each) && !each.leader) ?? machines.find(fits);
    if (machine === undefined)
      throw new CliError(
        `cannot install ${path} from this machine: no ${arch} node was installed with install.sh and runs its daemon as root. Unpack the archive on an ${arch} node and run: sudo sh install.sh upgrade`,
        EXIT.failed,
      );
    const { name } = machine;
    note(this.#cli, `${name} gets ${basename(path)} ...`);
    try {
      const interruptions = await watchInterruptions(this.#mesh, name);
      await installArchive(this.#mesh, name, createReadStream(path));
      const look = await lookAt(this.#mesh, name);
      if (look.kind === "installed") await this.#untilBack(name, versionOf(look.installed.build));
      this.#warn(await interruptions());
      return name;
    } catch (error) {
      throw new CliError(`${name}: ${errorMessage(error)}\nNo other machine was changed.`, EXIT.failed);
    }
  }

  async #carryOut(
    { version, origins, steps }: Extract<Plan, { readonly kind: "plan" }>,
    upgradedBefore: readonly string[],
  ): Promise<void> {
    const sources = new Map(origins);
    const digests = new Map<string, string>();
    for (const step of steps) {
      const { name } = step;
      if (step.kind === "left") continue;
      if (step.kind === "excepted") {
        await this.#tell({ node: name, result: "excepted", reason: "" }, "keeps its version");
        continue;
      }
      if (step.kind === "runs it") {
        const result = upgradedBefore.includes(name) ? "upgraded" : "runs it already";
        await this.#tell({ node: name, result, reason: "" }, `${version}  ${result}`);
        continue;
      }
      const newest = sources.get(step.arch);
      const source = newest && (await this.#hasLeft(newest.name)) ? origins.get(step.arch) : newest;
      if (source === undefined) continue;
      if (this.#isStopping || this.#outcomes.some(({ result }) => result === "failed")) {
        await this.#tell({ node: name, result: "not tried", reason: "" }, "not upgraded yet");
        continue;
      }
      note(this.#cli, `${name} gets ${version} from ${source.name} ...`);
      const begun = performance.now();
      try {
        const digest = digests.get(step.arch) ?? (await digestOn(this.#mesh, source.name));
        digests.set(step.arch, digest);
        const interruptions = await watchInterruptions(this.#mesh, name);
        await install(this.#mesh, name, { installer: source.installer, digest });
        await this.#untilBack(name, version);
        const look = await lookAt(this.#mesh, name);
        // The next machine gets it from here.
        if (look.kind === "installed" && look.installed.installer !== null)
          sources.set(step.arch, { name, build: source.build, installer: look.installed.installer });
        const took = span(performance.now() - begun);
        await this.#tell({ node: name, result: "upgraded", reason: "" }, `${version}  upgraded in ${took}`);
        this.#warn(await interruptions());
      } catch (error) {
        if (await this.#hasLeft(name)) {
          note(this.#cli, `${name} has left the mesh.`);
          continue;
        }
        const reason = errorMessage(error);
        await this.#tell({ node: name, result: "failed", reason }, `failed: ${reason}`);
        note(
          this.#cli,
          `On ${name}, look at the daemon's log: journalctl -u gpumesh, or daemon.log in its data folder. ` +
            "When the machine is healthy, type this command again.",
        );
      }
    }
    for (const step of steps.filter(isLeft))
      await this.#tell({ node: step.name, result: "left", reason: step.why }, `not upgraded: ${step.why}`);
  }

  #warn(interruptions: readonly string[]): void {
    for (const text of interruptions) note(this.#cli, `warning: ${text}`);
    if (interruptions.length > 0)
      note(
        this.#cli,
        "A daemon restart of more than 4 s may interrupt jobs. To avoid that, press Ctrl-C, and drain each node before its upgrade.",
      );
  }

  /** A pool may delete a machine during the rollout. */
  async #hasLeft(name: string): Promise<boolean> {
    const nodes = await this.#mesh.nodes().catch(() => null);
    return nodes?.every((node) => node.name !== name) ?? false;
  }

  /** Waits until the leader hears the node again, and until its log is complete if it votes. */
  async #untilBack(name: string, version: string): Promise<void> {
    for (let waited = 0; ; waited += LOOK_INTERVAL_MS) {
      const [nodes, voters] = await Promise.all([this.#mesh.nodes(), this.#mesh.voters()]);
      const node = nodes.find((each) => each.name === name);
      const voter = voters.members.find((each) => each.name === name);
      const isHeard = node !== undefined && node.silentMs >= 0 && node.silentMs <= SILENT_MS_MAX;
      if (isHeard && node.version === version && (voter?.behind ?? 0) <= BEHIND_MAX) return;
      if (node === undefined || waited >= BACK_MS_MAX)
        throw new Error(
          `the node runs ${version}, but the leader gets no heartbeat from it: ${node?.reason || "no reason is known"}`,
        );
      await sleep(LOOK_INTERVAL_MS);
    }
  }

  async #tell(outcome: Outcome, text: string): Promise<void> {
    this.#outcomes.push(outcome);
    if (this.#options.output !== "json")
      await print(this.#cli, `${visibleLines(`${outcome.node.padEnd(this.#nameWidth)}  ${text}`)}\n`);
  }
}

function isLeft(step: UpgradeAction): step is Extract<UpgradeAction, { readonly kind: "left" }> {
  return step.kind === "left";
}

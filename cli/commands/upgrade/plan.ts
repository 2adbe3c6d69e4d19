import { lineFor, type Installed, type Look } from "./machine.ts";

/** A node and what is installed there. */
export interface Machine {
  readonly name: string;
  readonly state: string;
  readonly raftRole: string;
  readonly leader: boolean;
  readonly look: Look;
}

/** A machine that serves its build to others. */
export interface Origin {
  readonly name: string;
  readonly build: string;
  readonly installer: NonNullable<Installed["installer"]>;
}

export type UpgradeAction =
  | { readonly kind: "runs it"; readonly name: string }
  | { readonly kind: "upgrade"; readonly name: string; readonly arch: string }
  | { readonly kind: "excepted"; readonly name: string }
  /** It cannot be upgraded from here. `why` says what to do. */
  | { readonly kind: "left"; readonly name: string; readonly why: string };

export type Plan =
  | {
      readonly kind: "plan";
      readonly version: string;
      /** Where the first machine of each kind of processor gets its build. */
      readonly origins: ReadonlyMap<string, Origin>;
      /** One for each machine, in this order. */
      readonly steps: readonly UpgradeAction[];
    }
  | { readonly kind: "unclear"; readonly why: string };

/**
 * Finds out which machines get which build: that of the newest version in the mesh.
 *
 * @param from nodes whose build the others get instead
 * @param except nodes that keep their build
 */
export function planUpgrade(
  machines: readonly Machine[],
  from: readonly string[],
  except: readonly string[] = [],
): Plan {
  const serving = machines.flatMap(asOrigin);
  const stranger = from.find((name) => !serving.some((machine) => machine.name === name));
  if (stranger !== undefined) return { kind: "unclear", why: whyNoOrigin(machines, stranger) };
  const named = serving.filter(({ name }) => from.length === 0 || from.includes(name));
  const version = named
    .map(({ build }) => versionOf(build))
    .toSorted(compareVersions)
    .at(-1);
  if (version === undefined) return { kind: "unclear", why: whyNoOrigin(machines, null) };
  const origins = new Map<string, Origin>();
  // The named ones come first. The others serve machines with another kind of processor.
  for (const machine of [...named, ...serving]) {
    const other = origins.get(machine.arch);
    if (versionOf(machine.build) !== version) continue;
    if (other === undefined) origins.set(machine.arch, machine);
    else if (other.build !== machine.build && from.length === 0)
      return {
        kind: "unclear",
        why: `${other.name} runs ${other.build}, and ${machine.name} runs ${machine.build}. Name the node that has the build you want: --from ${other.name} or --from ${machine.name}`,
      };
  }
  const steps = machines
    .toSorted((one, other) => weightOf(one) - weightOf(other))
    .map((machine) => stepOf(machine, version, origins))
    .map((step): UpgradeAction =>
      step.kind !== "runs it" && except.includes(step.name) ? { kind: "excepted", name: step.name } : step,
    );
  const keepsOld = ({ name, state }: Machine): boolean =>
    state !== "lost" && steps.some((step) => step.name === name && step.kind === "excepted");
  if (except.length > 0 && !machines.some(keepsOld))
    return {
      kind: "unclear",
      why: `--except ${except.join(", ")}: a node that is lost or already runs ${version} cannot be used for a rollback. Name one that runs the old version: gpumesh node list`,
    };
  return { kind: "plan", version, origins, steps };
}

function asOrigin({ name, state, look }: Machine): readonly (Origin & { readonly arch: string })[] {
  if (state === "lost" || look.kind !== "installed" || look.installed.installer === null) return [];
  const { build, arch, installer } = look.installed;
  return [{ name, build, arch, installer }];
}

function stepOf(
  { name, state, look }: Machine,
  version: string,
  origins: ReadonlyMap<string, Origin>,
): UpgradeAction {
  const left = (why: string): UpgradeAction => ({ kind: "left", name, why });
  if (state === "lost") return left("the node is lost. When it is back, run this command again");
  if (look.kind === "unknown") return left(`the node does not report its version: ${look.why}`);
  const arch = look.kind === "installed" ? look.installed.arch : look.arch;
  const origin = origins.get(arch);
  if (origin === undefined)
    return left(
      `no machine with its architecture (${arch}) runs ${version}. On that node, unpack ` +
        `gpumesh-${version}-linux-${arch}.tar.gz and run: sudo sh install.sh upgrade`,
    );
  const byHand = `Run on that node: ${lineFor(origin.installer)}`;
  if (look.kind === "by hand") return left(`the node was not installed with install.sh. ${byHand}`);
  if (look.installed.build === origin.build) return { kind: "runs it", name };
  if (!look.installed.isRoot)
    return left(`its daemon does not run as root, so it cannot install programs. ${byHand}`);
  return { kind: "upgrade", name, arch };
}

function whyNoOrigin(machines: readonly Machine[], name: string | null): string {
  const upgradeOne =
    "Upgrade one machine first: unpack the new archive on it and run: sudo sh install.sh upgrade";
  if (name === null) return `no node can serve the gpumesh installer to the other nodes. ${upgradeOne}`;
  const look = machines.find((machine) => machine.name === name)?.look;
  if (look === undefined) return `there is no node ${name}`;
  if (look.kind === "unknown") return `${name} does not report its version: ${look.why}`;
  return look.kind === "by hand"
    ? `${name} was not installed with install.sh. ${upgradeOne}`
    : `${name} is lost, or its daemon.json has no httpPort, so other nodes cannot download gpumesh from it`;
}

/** Voters come after all others, and the leader last, because each change of leader takes a moment. */
function weightOf({ leader, raftRole }: Machine): number {
  return leader ? 2 : raftRole === "voter" ? 1 : 0;
}

/** `0.3.0` of `0.3.0-1f2e3d4c5b6a`. */
export function versionOf(build: string): string {
  return build.replace(/-[^-]*$/, "");
}

function compareVersions(one: string, other: string): number {
  const parts = (version: string): readonly number[] =>
    version.split(".").map((part) => Number.parseInt(part, 10));
  const others = parts(other);
  const byNumbers = parts(one).reduce((found, part, index) => found || part - (others[index] ?? 0), 0);
  // 0.3.0-dev comes before 0.3.0.
  return byNumbers || Number(other.includes("-")) - Number(one.includes("-"));
}

import { rmSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { Command } from "commander";
import { inOneLine } from "../../model/node/finding.ts";
import { findUser, type User } from "../executor/run-as.ts";
import { readClientContext } from "../security/credentials-store.ts";
import { parseJoinToken } from "../security/join-token.ts";
import { DataFolder, SetupError } from "../setup/data-folder.ts";
import { adviceToJoin, installerOf } from "../setup/installer-endpoint.ts";
import { newJoinToken } from "../setup/new-token.ts";
import { bringUp, isStopped, putInUse, type BroughtUp } from "../setup/service/bring-up.ts";
import { Installation } from "../setup/service/installation.ts";
import { problemsOf } from "../setup/service/machine-check.ts";
import { runAsNode } from "../setup/service/node-client.ts";
import { requireRollingUpgrade } from "../setup/service/rolling-guard.ts";
import type { Service } from "../setup/service/service.ts";
import { setUpNode } from "../setup/service/set-up-node.ts";
import { Supervisor } from "../setup/service/supervisor.ts";
import { hasSystemd, Systemd } from "../setup/service/systemd.ts";
import { endNode } from "./end-node.ts";
import { installPackages } from "./install-packages.ts";
import { loadLateModules } from "./late-modules.ts";
import { readMachineFacts } from "./machine-facts.ts";
import {
  configOf,
  defaultContextDir,
  defaultDataDir,
  nodeCommand,
  warnIfUnreachable,
  type NodeOptions,
} from "./node-options.ts";
import { readOwnDaemon } from "../setup/own-daemon.ts";
import { overSshCommand } from "./over-ssh-command.ts";
import { refuseWhileRenting } from "./rented-machines.ts";
import { restoreCommand } from "./restore/restore-command.ts";
import { removeIfEmpty } from "../../runtime/remove-if-empty.ts";

const NO_PACKAGES = [
  "--no-packages",
  "do not install sshfs, sftp-server and rclone, for shared folders and buckets",
] as const;
const ADD_REPOSITORIES = ["--add-repositories", "add EPEL or SPAL if those packages need it"] as const;
const HTTP_PORT = 7481;

/** `gpumeshd service`: this machine's node as a service. `install.sh` calls it once the programs are in place. */
export function serviceCommand(): Command {
  const user = caller();
  const defaults = { contextDir: defaultContextDir(user.home), httpPort: HTTP_PORT };
  const command = new Command("service").description("this machine's node as a service, for install.sh");
  command.addCommand(
    nodeCommand("init", defaults)
      .description("make a new mesh")
      .option(...NO_PACKAGES)
      .option(...ADD_REPOSITORIES)
      .action((_: NodeOptions, init: Command) => setUp(init, null, user)),
  );
  command.addCommand(
    nodeCommand("join", defaults)
      .description("join a mesh")
      .option(...NO_PACKAGES)
      .option(...ADD_REPOSITORIES)
      .argument("<token>", "from gpumesh join-token")
      .option(
        "--credentials",
        "give the calling user credentials that may do everything, as --context-dir does",
      )
      .action((token: string, _: NodeOptions, join: Command) => setUp(join, token, user)),
  );
  command
    .command("upgrade")
    .description("run this version; a node that was set up by hand becomes a service")
    .option("--data <dir>", "data folder of the node")
    .action((options: { readonly data?: string }) => upgrade(options, defaults.contextDir));
  command
    .command("uninstall")
    .description("end the node and remove its service")
    .option("--purge", "also remove the node's data and the client's credentials", false)
    .option(
      "--force",
      "also if the mesh does not let the node go, cannot be reached, or still rents machines",
      false,
    )
    .action(uninstall);
  command
    .command("start")
    .description("start the service")
    .action(() => installedNode().service.start());
  command
    .command("stop")
    .description("stop the service; its jobs pause until it starts again")
    .action(() => installedNode().service.stop());
  command
    .command("show")
    .description("what is installed here, as JSON for gpumesh mesh upgrade")
    .action(show);
  command.addCommand(restoreServiceCommand());
  command.addCommand(overSshCommand());
  return command;
}

/** Restores a backup, and runs its node as this machine's service. */
export function restoreServiceCommand(): Command {
  const known = new Installation().readNode();
  const contextDir = known?.contextDir ?? defaultContextDir(caller().home);
  const command = nodeCommand("restore", { contextDir, httpPort: HTTP_PORT });
  if (known !== null) command.setOptionValueWithSource("data", known.data, "default");
  command.hook("preAction", () => {
    if (known !== null && new DataFolder(command.opts<NodeOptions>().data).path !== known.data)
      throw new SetupError(`this machine's service uses ${known.data}: leave out --data`);
  });
  return restoreCommand(command, async (options, folder) => {
    const { installation, version } = installed();
    const service = serviceFor(installation, folder);
    // It has been failing since its data folder was lost.
    if (known !== null) await service.stop();
    await loadLateModules();
    await bringUp({ installation, service, folder, version });
    installation.writeNode({ data: folder.path, contextDir: options.contextDir });
    const { name = "", advertise = "" } = folder.readConfig() ?? {};
    say(summary("started", name, advertise, service));
  });
}

async function setUp(command: Command, token: string | null, user: User): Promise<void> {
  const { data, contextDir, credentials } = command.opts<NodeOptions & { readonly credentials?: true }>();
  const givesCredentials = credentials ?? command.getOptionValueSource("contextDir") === "cli";
  const parsed = token === null ? null : parseJoinToken(token);
  if (parsed?.kind === "fault") throw new SetupError(parsed.message);
  const { installation, version } = installed();
  const folder = new DataFolder(data);
  const existing = folder.readConfig();
  if (existing === null) await checkMachine(folder, command.opts<NodeOptions>().scratch);
  const config = await configOf(command, existing, parsed?.token.address ?? null);
  const service = serviceFor(installation, folder);
  if (existing !== null) await requireRollingUpgrade({ installation, service, folder, version });
  await loadLateModules();
  const addsRepositories = command.getOptionValue("addRepositories") === true;
  if (command.getOptionValue("packages") === true) await installPackages({ addsRepositories, say });
  const owner = { uid: user.uid, gid: user.gid, contextDir };
  const done = await setUpNode({
    installation,
    service,
    folder,
    version,
    config,
    token,
    owner,
    givesCredentials,
  });
  say(summary(done, config.name, config.advertise, service));
  warnIfUnreachable(folder);
  if (token !== null && !givesCredentials)
    say("To run gpumesh commands on this machine too: sudo gpumesh credentials");
  if (token !== null) return;
  const line = await adviceToJoin(folder, await newJoinToken(folder));
  say(`\nTo add machines, run this on each within 1 hour:\n\n  ${line}\n`);
}

async function upgrade({ data }: { readonly data?: string }, contextDir: string): Promise<void> {
  const { installation, version } = installed();
  const known = installation.readNode();
  const folder = new DataFolder(data ?? known?.data ?? defaultDataDir());
  const config = folder.readConfig();
  if (config === null)
    throw new SetupError(
      `${folder.path} contains no node. Create a node with init or join, or give an existing data folder with --data`,
    );
  const service = serviceFor(installation, folder);
  const node = { installation, service, folder, version };
  await requireRollingUpgrade(node);
  // A node that was set up by hand becomes like all others.
  if (known === null && config.httpPort === undefined)
    await folder.writeConfig({ ...config, httpPort: HTTP_PORT });
  // If this version cannot be loaded here, the old one runs on.
  await loadLateModules();
  const before = installation.version();
  const isRepair = before === version || (before === null && known !== null);
  // The other machines may still have a version that must not meet this one.
  const done = !isRepair && (await isStopped(node)) ? await putInUse(node) : await bringUp(node);
  installation.writeNode(known ?? { data: folder.path, contextDir });
  say(summary(done, config.name, config.advertise, service));
}

async function show(): Promise<void> {
  const { installation, folder } = installedNode();
  const config = folder.readConfig();
  const installer = config === null ? null : await installerOf(folder, config);
  const shown = {
    node: config?.name ?? "",
    build: installation.version() ?? "",
    arch: process.arch,
    isRoot: process.getuid?.() === 0,
    installer,
  };
  say(JSON.stringify(shown));
}

interface UninstallOptions {
  readonly purge: boolean;
  readonly force: boolean;
}

async function uninstall({ purge, force }: UninstallOptions): Promise<void> {
  const { installation, service, folder, contextDir } = installedNode();
  if (!force) {
    await refuseWhileRenting(folder, say);
    await leaveMesh(installation, folder);
  }
  await service.stop();
  await service.remove();
  await endNode(folder);
  installation.forget();
  if (!purge)
    return say(`The node's data stays in ${[...new Set([folder.path, folder.scratch])].join(" and ")}.`);
  const [found, meshId] = [await readClientContext(contextDir), folder.readConfig()?.meshId];
  for (const path of [folder.scratch, folder.path]) rmSync(path, { recursive: true, force: true });
  const cache = join(caller().home, ".cache/gpumesh");
  rmSync(cache, { recursive: true, force: true });
  removeIfEmpty(dirname(cache));
  // The folder of the CLI agent (cli/agent/address.ts). One in XDG_RUNTIME_DIR goes with the login session.
  rmSync(`/tmp/gpumesh-agent-${caller().uid}`, { recursive: true, force: true });
  // The folder may have credentials of another mesh.
  if (found.kind !== "found" || found.identity.meshId !== meshId) return;
  rmSync(contextDir, { recursive: true });
  removeIfEmpty(dirname(contextDir));
}

/**
 * Has the mesh forget this node, unless it is the last one or was removed before. The jobs here get their grace period,
 * and start elsewhere.
 */
async function leaveMesh(installation: Installation, folder: DataFolder): Promise<void> {
  const members = folder.readDirectory()?.members() ?? [];
  if (folder.readConfig() === null || members.length < 2) return;
  const { name } = (await readOwnDaemon(folder)).config;
  // Its daemon ends when it is removed, so the node asks the others.
  const others = members.filter((member) => member.name !== name && member.address !== "");
  const addresses = others.map(({ address }) => address);
  const onStderr = (text: string): void => void process.stderr.write(text);
  const asking = { client: installation.clientOf(), folder, addresses, onStderr };
  const { code, stderr } = await runAsNode(asking, ["node", "remove", name]);
  if (code !== 0 && !/was removed from this mesh|there is no node/.test(stderr))
    throw new SetupError(
      `${name} could not be removed from the mesh, so nothing was changed. To uninstall it anyway, add --force`,
    );
}

/** Throws if this machine cannot be a node, and tells what else it lacks. */
async function checkMachine(folder: DataFolder, scratch: string | undefined): Promise<void> {
  const problems = problemsOf(await readMachineFacts(folder.path, scratch));
  const stops = problems.filter(({ grade }) => grade === "error");
  if (stops.length > 0) throw new SetupError(stops.map(inOneLine).join("\n"));
  for (const problem of problems) say(`Note: ${inOneLine(problem)}`);
}

function summary(done: BroughtUp, name: string, address: string, service: Service): string {
  const { version } = installed();
  const what = {
    "ran already": `${name} (${address}) runs ${version} already.`,
    started: `${name} (${address}) is ready.`,
    upgraded: `${name} (${address}) now runs ${version}.`,
    "left stopped": `${name} (${address}) now has ${version}, and its daemon stays stopped. If you upgrade with all daemons stopped, first upgrade the other machines.\nStart it with \`sudo gpumeshd service start\`.`,
  }[done];
  return `${what} Its log: ${service.logCommand}${service.atBoot === null ? "" : `\n${service.atBoot}`}`;
}

/** The installation and the version that this process belongs to. */
function installed(): { readonly installation: Installation; readonly version: string } {
  const installation = new Installation();
  const version = installation.versionOf(process.execPath);
  if (version === null)
    throw new SetupError("this program is not installed. Run install.sh from an archive or a checkout");
  return { installation, version };
}

/** The node that `install.sh` has set up here. */
function installedNode(): {
  readonly installation: Installation;
  readonly service: Service;
  readonly folder: DataFolder;
  readonly contextDir: string;
} {
  const { installation } = installed();
  const node = installation.readNode();
  if (node === null)
    throw new SetupError(
      "no node is set up on this machine, or /opt/gpumesh/node.json is damaged. Run install.sh init or join; to repair a node: sudo sh install.sh upgrade",
    );
  const folder = new DataFolder(node.data);
  return { installation, service: serviceFor(installation, folder), folder, contextDir: node.contextDir };
}

function serviceFor(installation: Installation, folder: DataFolder): Service {
  const { program, compileCache } = installation;
  const settings = { program, compileCache, data: folder.path };
  return hasSystemd() ? new Systemd(settings) : new Supervisor(installation.serviceFolder, settings);
}

/** The user who called `sudo`, else the one who runs this. */
function caller(): User {
  const own = { name: "", uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0, home: homedir() };
  return findUser(process.env["SUDO_USER"] ?? "") ?? own;
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

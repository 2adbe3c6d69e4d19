import type { Command } from "commander";
import type { Bind } from "./cli.ts";
import { addDaemonCommands } from "./commands/daemon-program.ts";

type Add = (program: Command, bind: Bind) => void;

/** The first words of commands, in the order of the help, and the code that adds them to the program. */
const VERBS: readonly (readonly [verbs: string, load: () => Promise<Add>])[] = [
  ["status", async () => (await import("./commands/status.ts")).addStatusCommand],
  ["doctor", async () => (await import("./commands/doctor/doctor.ts")).addDoctorCommand],
  ["debug", async () => (await import("./commands/debug/debug.ts")).addDebugCommands],
  ["events", async () => (await import("./commands/events.ts")).addEventsCommand],
  ["notify", async () => (await import("./commands/notify.ts")).addNotifyCommands],
  ["dashboard", async () => (await import("./commands/dashboard/dashboard.ts")).addDashboardCommand],
  ["top", async () => (await import("./commands/top.ts")).addTopCommand],
  ["node", async () => (await import("./commands/node/node.ts")).addNodeCommands],
  ["mesh", async () => (await import("./commands/mesh.ts")).addMeshCommands],
  ["job", async () => (await import("./commands/job/job.ts")).addJobCommands],
  ["ps logs why cancel", async () => (await import("./commands/job/job.ts")).addShortForms],
  ["sweep", async () => (await import("./commands/sweep/sweep.ts")).addSweepCommands],
  ["pool", async () => (await import("./commands/pool/pool.ts")).addPoolCommands],
  ["data", async () => (await import("./commands/data.ts")).addDataCommands],
  ["fileserver", async () => (await import("./commands/file-server.ts")).addFileServerCommands],
  ["provider", async () => (await import("./commands/provider.ts")).addProviderCommands],
  ["secret", async () => (await import("./commands/secret.ts")).addSecretCommands],
  ["quota", async () => (await import("./commands/quota.ts")).addQuotaCommands],
  ["shares", async () => (await import("./commands/shares.ts")).addSharesCommand],
  ["usage", async () => (await import("./commands/usage.ts")).addUsageCommand],
  ["run", async () => (await import("./commands/submit/run.ts")).addRunCommand],
  ["shell", async () => (await import("./commands/job/shell.ts")).addShellCommand],
  ["launchers", async () => (await import("./commands/job/job-layout.ts")).addLaunchersCommand],
  ["join-token", async () => (await import("./commands/join-token.ts")).addJoinTokenCommand],
  ["user", async () => (await import("./commands/user.ts")).addUserCommands],
  ["simulate", async () => (await import("./commands/simulate/simulate.ts")).addSimulateCommands],
  ["api-token", async () => (await import("./commands/api-token.ts")).addApiTokenCommands],
  ["audit", async () => (await import("./commands/audit.ts")).addAuditCommand],
];

/**
 * Adds the command that begins with `word`, and loads no code of the others. For any other word it adds all of them: help,
 * completion and the advice after a slip need to know them.
 */
export async function addVerbs(program: Command, bind: Bind, word: string): Promise<void> {
  const typed = VERBS.find(([verbs]) => verbs.split(" ").includes(word));
  for (const [, load] of typed === undefined ? VERBS : [typed]) (await load())(program, bind);
  if (typed !== undefined) return;
  (await import("./commands/completion/completion.ts")).addCompletionCommands(program, bind);
  addDaemonCommands(program);
}

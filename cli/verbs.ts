import type { Command } from "commander";
import type { Bind } from "./cli.ts";
import { addDaemonCommands } from "./commands/daemon-program.ts";
import { addExamples } from "./examples.ts";

type Add = (program: Command, bind: Bind) => void;

/** The first words of commands, and the code that adds them to the program. */
type Verbs = readonly [verbs: string, load: () => Promise<Add>];

/** All commands under their headings, in the order of the help. */
const GROUPS: Readonly<Record<string, readonly Verbs[]>> = {
  "Basic commands:": [
    ["run", async () => (await import("./commands/submit/run.ts")).addRunCommand],
    ["ps logs why cancel", async () => (await import("./commands/job/job.ts")).addShortForms],
    ["shell", async () => (await import("./commands/job/shell.ts")).addShellCommand],
    ["status", async () => (await import("./commands/status.ts")).addStatusCommand],
    ["dashboard", async () => (await import("./commands/dashboard/dashboard.ts")).addDashboardCommand],
  ],
  "Setup commands:": [
    ["init join login credentials up", () => Promise.resolve(addDaemonCommands)],
    ["ssh-config ssh-proxy", async () => (await import("./commands/ssh/ssh.ts")).addSshCommands],
    ["join-token", async () => (await import("./commands/join-token.ts")).addJoinTokenCommand],
  ],
  "Job commands:": [
    ["job", async () => (await import("./commands/job/job.ts")).addJobCommands],
    ["sweep", async () => (await import("./commands/sweep/sweep.ts")).addSweepCommands],
    ["map", async () => (await import("./commands/map/map.ts")).addMapCommand],
    ["data", async () => (await import("./commands/data.ts")).addDataCommands],
    ["secret", async () => (await import("./commands/secret.ts")).addSecretCommands],
    ["launchers", async () => (await import("./commands/job/job-layout.ts")).addLaunchersCommand],
    ["slurm", async () => (await import("./commands/slurm/slurm.ts")).addSlurmCommands],
  ],
  "Cluster commands:": [
    ["node", async () => (await import("./commands/node/node.ts")).addNodeCommands],
    ["pool", async () => (await import("./commands/pool/pool.ts")).addPoolCommands],
    ["provider", async () => (await import("./commands/provider.ts")).addProviderCommands],
    ["fileserver", async () => (await import("./commands/file-server.ts")).addFileServerCommands],
    ["mesh", async () => (await import("./commands/mesh.ts")).addMeshCommands],
  ],
  "Access commands:": [
    ["user", async () => (await import("./commands/user.ts")).addUserCommands],
    ["api-token", async () => (await import("./commands/api-token.ts")).addApiTokenCommands],
    ["quota", async () => (await import("./commands/quota.ts")).addQuotaCommands],
    ["audit", async () => (await import("./commands/audit.ts")).addAuditCommand],
  ],
  "Monitoring commands:": [
    ["top", async () => (await import("./commands/top.ts")).addTopCommand],
    ["events", async () => (await import("./commands/events.ts")).addEventsCommand],
    ["notify", async () => (await import("./commands/notify.ts")).addNotifyCommands],
    ["usage", async () => (await import("./commands/usage.ts")).addUsageCommand],
    ["shares", async () => (await import("./commands/shares.ts")).addSharesCommand],
    ["doctor", async () => (await import("./commands/doctor/doctor.ts")).addDoctorCommand],
    ["debug", async () => (await import("./commands/debug/debug.ts")).addDebugCommands],
  ],
  "Other commands:": [
    ["simulate", async () => (await import("./commands/simulate/simulate.ts")).addSimulateCommands],
  ],
};

/**
 * Adds the command that begins with `word`, and loads no code of the others. For any other word it adds all of them: help,
 * completion and the advice after a slip need to know them.
 */
export async function addVerbs(program: Command, bind: Bind, word: string): Promise<void> {
  const [, load] =
    Object.values(GROUPS)
      .flat()
      .find(([verbs]) => verbs.split(" ").includes(word)) ?? [];
  if (load === undefined) await addAllVerbs(program, bind);
  else (await load())(program, bind);
  addExamples(program);
}

async function addAllVerbs(program: Command, bind: Bind): Promise<void> {
  for (const [heading, verbs] of Object.entries(GROUPS)) {
    program.commandsGroup(heading);
    for (const [, load] of verbs) (await load())(program, bind);
  }
  // These two join the last group.
  (await import("./commands/completion/completion.ts")).addCompletionCommands(program, bind);
  program.helpCommand(true);
}

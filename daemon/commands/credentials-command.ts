import { homedir, userInfo } from "node:os";
import { Command } from "commander";
import { findUser } from "../executor/run-as.ts";
import { nodeNameSchema } from "../security/ca.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { newCredentials } from "../setup/new-credentials.ts";
import { contextOption, defaultContextDir, defaultDataDir } from "./node-options.ts";

interface CredentialsOptions {
  readonly data: string;
  readonly name?: string | null;
  readonly contextDir: string;
}

/** `gpumesh credentials`: the way back for a user whose credentials have ended or are gone. */
export function credentialsCommand(): Command {
  const user = findUser(process.env["SUDO_USER"] ?? "") ?? {
    ...userInfo(),
    name: userInfo().username,
    home: homedir(),
  };
  const label = user.name.toLowerCase().replaceAll(/[^a-z0-9-]/g, "-");
  return new Command("credentials")
    .description("get credentials for the user who types this, on a machine with a daemon")
    .option("--data <dir>", "data folder of the daemon", defaultDataDir())
    .option("--name <user>", "the user's name in the mesh (default: as before, or else the login name)")
    .addOption(contextOption(defaultContextDir(user.home)))
    .action(async ({ data, name: given = null, contextDir }: CredentialsOptions) => {
      const otherwise = nodeNameSchema.safeParse(label).data ?? "user";
      const owner = { uid: user.uid, gid: user.gid, contextDir };
      const made = await newCredentials(new DataFolder(data), owner, { user: given, otherwise });
      const day = made.endsAt.toISOString().slice(0, 10);
      const what = made.isNew ? "has the new credentials" : "already has valid credentials";
      process.stdout.write(
        `${contextDir} ${what} for ${made.user}. They renew when used, and otherwise expire on ${day}.\n`,
      );
    });
}

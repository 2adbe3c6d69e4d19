import { compareWithLastRelease, describeObstacle } from "../../../migration/rolling.ts";
import { SetupError } from "../data-folder.ts";
import { localAddress } from "../listen-address.ts";
import { readOwnDaemon } from "../own-daemon.ts";
import { isStopped, type BringUpOptions } from "./bring-up.ts";
import { runAsNode } from "./node-client.ts";

/** Throws if this version would replace the running daemon of a mesh that cannot be upgraded while it runs. */
export async function requireRollingUpgrade(options: BringUpOptions): Promise<void> {
  const { installation, folder, version } = options;
  const before = installation.version() ?? "";
  const age = compareWithLastRelease(before);
  if (before === version || age > 0 || (await isStopped(options))) return;
  const { config } = await readOwnDaemon(folder);
  if (age < 0) throw new SetupError(describeObstacle({ kind: "old nodes", nodes: [config.name] }));
  const asking = { client: installation.clientOf(version), folder, addresses: [localAddress(config)] };
  const { code, stdout, stderr } = await runAsNode(asking, ["mesh", "upgrade", "--for-installer"]);
  if (code !== 0)
    throw new SetupError(
      `cannot ask the mesh whether it can be upgraded while it runs, so nothing was changed: ${stderr.trim()}\n` +
        "Try again when gpumesh status works. Or first stop the daemon on every machine: sudo gpumeshd service stop",
    );
  if (stdout !== "") throw new SetupError(stdout.trim());
}

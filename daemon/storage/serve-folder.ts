import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";
import type { FolderBytes, FolderBytes__Output } from "../../proto/gen/gpumesh/v1/FolderBytes.ts";
import type { SharedFolder__Output } from "../../proto/gen/gpumesh/v1/SharedFolder.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { CallError } from "../api/call-error.ts";
import { accountMounts, copyUserDatabase } from "../executor/mesh-account.ts";
import { withFolders } from "../executor/processes/own-mounts.ts";
import { systemPath } from "../executor/processes/system-programs.ts";
import { asUser, runAs } from "../executor/run-as.ts";
import { joinStream } from "../mesh/relay.ts";

/** Where distributions put it: Debian, Fedora, Arch, Alpine. */
const SERVERS = ["/usr/lib/openssh", "/usr/libexec/openssh", "/usr/lib/ssh"].map(
  (folder) => `${folder}/sftp-server`,
);

const LOOK_MS = 50;

/**
 * Serves the folders of this node to a job on another one, with the rights of the job's user here. One program serves one
 * mount, and ends with it.
 *
 * @param jobsDir relative paths start there
 * @param byDefault the user for jobs that name none; undefined for the daemon's own
 */
export function serveFolder(
  call: grpc.ServerDuplexStream<FolderBytes__Output, FolderBytes>,
  jobsDir: string,
  byDefault: string | undefined,
): void {
  const refuse = (code: grpc.status, why: string): void => void call.emit("error", new CallError(code, why));
  const program = SERVERS.find((path) => existsSync(path));
  if (program === undefined)
    return refuse(
      grpc.status.FAILED_PRECONDITION,
      "this node has no sftp-server, which serves its folders: apt-get install openssh-sftp-server",
    );
  const run = async ([command = "", ...words]: readonly string[]): Promise<void> => {
    if (call.cancelled) return;
    const server = spawn(command, words, {
      cwd: jobsDir,
      stdio: ["pipe", "pipe", "ignore"],
      env: { PATH: systemPath },
    });
    joinStream(Duplex.from({ readable: server.stdout, writable: server.stdin }), call, (data) => ({ data }));
    call.resume();
    await once(server, "exit");
  };
  const serve = async ({ user = "", shared = "" }: Partial<SharedFolder__Output>): Promise<void> => {
    const as = runAs(user || byDefault);
    if (as.kind === "refused") return refuse(grpc.status.FAILED_PRECONDITION, as.reason);
    while (!existsSync(join(jobsDir, shared)) && !call.cancelled) await sleep(LOOK_MS);
    if (as.kind === "daemon") return run([program]);
    if (as.user.isOfMesh !== true) return run(asUser(as.user, [program]));
    // For a uid without a name, sftp-server exits with "No user found for uid".
    const database = await mkdtemp(join(tmpdir(), "gpumesh-account-"));
    try {
      await copyUserDatabase(database, as.user);
      const script = ["exec", ...withFolders(accountMounts(database), jobsDir, true), '"$@"'].join(" ");
      await run(["/bin/sh", "-c", script, "sh", ...asUser(as.user, [program])]);
    } finally {
      await rm(database, { recursive: true, force: true });
    }
  };
  call.once("data", ({ open }: FolderBytes__Output) => {
    call.pause();
    serve(open ?? {}).catch((error: unknown) => refuse(grpc.status.UNAVAILABLE, errorMessage(error)));
  });
}

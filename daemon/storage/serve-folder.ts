import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";
import type { FolderBytes, FolderBytes__Output } from "../../proto/gen/gpumesh/v1/FolderBytes.ts";
import type { SharedFolder__Output } from "../../proto/gen/gpumesh/v1/SharedFolder.ts";
import { CallError } from "../api/call-error.ts";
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
  const serve = async ({ user = "", shared = "" }: Partial<SharedFolder__Output>): Promise<void> => {
    const as = runAs(user || byDefault);
    if (as.kind === "refused") return refuse(grpc.status.FAILED_PRECONDITION, as.reason);
    while (!existsSync(join(jobsDir, shared)) && !call.cancelled) await sleep(LOOK_MS);
    if (call.cancelled) return;
    const [command = "", ...words] = as.kind === "user" ? asUser(as.user, [program]) : [program];
    const server = spawn(command, words, {
      cwd: jobsDir,
      stdio: ["pipe", "pipe", "ignore"],
      env: { PATH: systemPath },
    });
    server.once("error", () => call.end());
    joinStream(Duplex.from({ readable: server.stdout, writable: server.stdin }), call, (data) => ({ data }));
    call.resume();
  };
  call.once("data", ({ open }: FolderBytes__Output) => {
    call.pause();
    void serve(open ?? {});
  });
}

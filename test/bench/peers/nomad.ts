import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { startTied } from "../raft/tied-process.ts";
import type { Contender } from "./contender.ts";

export type Nomad = Pick<Contender, "environment" | "enter" | "list" | "stop"> & { readonly submit: string };

/** Does not run it: see `startNomad`. */
export function hasNomad(): boolean {
  return (process.env["PATH"] ?? "").split(":").some((folder) => existsSync(join(folder, "nomad")));
}

/**
 * One server of Nomad 1.11, without TLS and without nodes, so its jobs wait. Nomad probes the metadata addresses of clouds
 * by default. So server and commands run in a network namespace that has only loopback, with those fingerprinters denied
 * as in e2e/agent.hcl of hashicorp/nomad-driver-exec2.
 */
export async function startNomad(folder: string): Promise<Nomad> {
  mkdirSync(folder);
  const [config, job, logFile] = [join(folder, "agent.hcl"), join(folder, "job.hcl"), join(folder, "log")];
  writeFileSync(config, CONFIGURATION);
  writeFileSync(job, JOB);
  const isolate = ["unshare", "--net", "sh", "-ec", 'ip link set lo up; exec "$@"', "sh"];
  const words = ["nomad", "agent", `-config=${config}`, `-data-dir=${folder}/data`];
  const server = startTied([...isolate, ...words], { logFile, ipc: false });
  const log = (): string => readFileSync(logFile, "utf8");
  await untilOrThrow(
    () => log().includes("cluster leadership acquired"),
    60_000,
    () => `Nomad to lead:\n${log()}`,
  );
  return {
    environment: { NOMAD_ADDR: "http://127.0.0.1:4646" },
    enter: ["nsenter", `--net=/proc/${server.pid}/ns/net`],
    submit: `nomad job run -detach ${job}`,
    list: "nomad job status",
    stop: () => server.stop(),
  };
}

const CONFIGURATION = `bind_addr = "127.0.0.1"
disable_update_check = true
advertise {
  http = "127.0.0.1"
  rpc = "127.0.0.1"
  serf = "127.0.0.1"
}
server {
  enabled = true
  bootstrap_expect = 1
}
client {
  enabled = false
  options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }
}
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}
`;

const JOB = `job "empty" {
  type = "batch"
  group "empty" {
    task "empty" {
      driver = "raw_exec"
      config { command = "true" }
    }
  }
}
`;

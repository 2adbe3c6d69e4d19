import type { Attempt, JobSpec } from "../model/job/job.ts";
import { hostOf, isOnLoopback } from "./gang.ts";

/** The addresses of a gang's host names and node names. Programs such as c10d's rendezvous send each other these. */
export function gangHosts(spec: JobSpec, attempt: Attempt): Readonly<Record<string, string>> | undefined {
  if (attempt.parts.length < 2 || isOnLoopback(attempt)) return undefined;
  // An operator's preparation may mount something for the tasks, which a mount namespace would hide.
  if (spec.preparation !== undefined && spec.confined !== true && spec.container === undefined)
    return undefined;
  const entries = attempt.parts.flatMap((part) =>
    [...new Set([part.hostname, part.node])].map(
      (name) => [name, part.network?.address ?? hostOf(part)] as const,
    ),
  );
  const byName = Map.groupBy(entries, ([name]) => name);
  return Object.fromEntries(
    entries.filter(([name]) => /^(?!localhost\b)[\w.-]+$/.test(name) && byName.get(name)?.length === 1),
  );
}

/** The node's /etc/hosts with these names. Its own entries win, except those on loopback, as Debian has for the host name. */
export function mergeHosts(file: string, hosts: Readonly<Record<string, string>>): string {
  const missing = new Map(Object.entries(hosts));
  const lines = file.split("\n").flatMap((line) => {
    const [address = "", ...all] = line.replace(/#.*/, "").trim().split(/\s+/);
    const names = /^(?:127\.|::1$)/.test(address) ? all.filter((name) => !Object.hasOwn(hosts, name)) : all;
    for (const name of names) missing.delete(name);
    return names.length === 0 ? [] : `${address} ${names.join(" ")}\n`;
  });
  return [...lines, ...missing.entries().map(([name, address]) => `${address} ${name}\n`)].join("");
}

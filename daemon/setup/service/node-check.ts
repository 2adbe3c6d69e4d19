import type { Finding } from "../../../model/node/finding.ts";
import type { NetworkInterface } from "../../../model/node/inventory.ts";
import { parseAddress } from "../../../model/text/address.ts";

/** What this machine shows of its own node, with or without a daemon. */
export interface NodeStanding {
  readonly name: string;
  readonly advertise: string;
  /** The machine's addresses, in the kernel's order. */
  readonly interfaces: readonly Pick<NetworkInterface, "name" | "address">[];
  readonly isRunning: boolean;
  /** The command that starts the daemon. */
  readonly startCommand: string;
  /** When the daemon should have renewed its certificate, and when it ends (Unix ms). */
  readonly certificate: { readonly dueAt: number; readonly endsAt: number };
  /** Whether the daemon answers at its own address. */
  readonly answers: boolean;
  /** The other nodes, as they were asked from here. */
  readonly others: readonly OtherNode[];
}

export interface OtherNode {
  readonly name: string;
  readonly address: string;
  /** What to do about the clocks, if they differ; null if they do not. */
  readonly clockAdvice: string | null;
  readonly answers: boolean;
}

const DAY_MS = 86_400_000;
/** A daemon tries every ten minutes, so a renewal that is late by this much has failed often. */
const LATE_MS = DAY_MS;
const LOCAL = /^(?:0\.0\.0\.0|127\.[\d.]+|localhost|\[::1?\]):/;

/** What is wrong with the node of this machine, the worst first. */
export function nodeProblemsOf(node: NodeStanding, now: number): readonly Finding[] {
  const { name, advertise, isRunning, answers, certificate, others } = node;
  const findings: Finding[] = [];
  if (!isRunning)
    findings.push({
      grade: "error",
      what: `the daemon of ${name} is not running`,
      why: "the mesh cannot use this machine",
      cure: node.startCommand,
    });
  else if (!answers)
    findings.push({
      grade: "error",
      what: `the daemon does not answer at its own address, ${advertise}`,
      why: "other machines cannot reach it either",
      cure: "set advertise in daemon.json to this machine's current address, and restart the daemon",
    });
  const silent = others.filter((other) => !other.answers);
  if (silent.length > 0) {
    const which = silent.map((other) => `${other.name} (${other.address})`).join(", ");
    const isAll = silent.length === others.length;
    findings.push({
      grade: isAll ? "error" : "warning",
      what: `from here, ${isAll ? "no other node answers" : "some nodes do not answer"}: ${which}`,
      why: "multi-node jobs may fail to connect",
      cure: "start their daemons, and open these ports in the firewalls, in both directions",
    });
  }
  // All nodes of a development mesh are on one machine.
  if (LOCAL.test(advertise) && others.some(({ address }) => !LOCAL.test(address)))
    findings.push({
      grade: "error",
      what: `the address of this node, ${advertise}, is not reachable from other machines`,
      why: "other nodes cannot connect to this node",
      cure: "set advertise in daemon.json to this machine's network address, and restart the daemon",
    });
  for (const { name: other, clockAdvice } of others)
    if (clockAdvice !== null) {
      findings.push({
        grade: "warning",
        what: `the clocks of ${name} and ${other} differ`,
        why: "valid certificates may be rejected as expired",
        cure: clockAdvice,
      });
      break;
    }
  if (now > certificate.dueAt + LATE_MS)
    findings.push({
      grade: now > certificate.endsAt ? "error" : "warning",
      what: `the certificate of this node ${now > certificate.endsAt ? "expired" : "expires"} on ${new Date(certificate.endsAt).toISOString()}, and was not renewed`,
      why: "the other nodes will refuse this machine",
      cure: "start the daemon while a voter is running; the daemon's log says why the renewal failed",
    });
  return [...findings, ...checkAddressOrder(node)];
}

/** Only a note, because the first address may connect the nodes too. Each gang tests that. */
function checkAddressOrder({ advertise, interfaces }: NodeStanding): readonly Finding[] {
  const own = interfaces.find(({ address }) => address === parseAddress(advertise)?.host);
  if (own === undefined) return [];
  const family = interfaces.filter(({ address }) => address.includes(":") === own.address.includes(":"));
  const first = family.find(({ name }) => name === own.name) ?? own;
  if (first === own) return [];
  const what = `NCCL and Gloo take ${first.address}, the first address of ${own.name}, but the mesh uses ${own.address}`;
  const why = "multi-node jobs may fail to connect if other nodes do not reach the first address";
  const cure = `put ${own.address} first, or give it a label (docs/jobs/networking.md)`;
  return [{ grade: "note", what, why, cure }];
}

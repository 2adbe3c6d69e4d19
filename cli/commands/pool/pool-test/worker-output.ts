/**
 * The transport that a line of NCCL's log names, without the device's number; null for other lines. NCCL logs each
 * connection in src/transport:
 *
 * - net.cc: `Channel %02d/%d : %d[%d] -> %d[%d] [send] via NET/%s/%d%s`, with `/GDRDMA` for GPUDirect RDMA
 * - p2p.cc: `... via P2P/direct pointer%s`, `... via P2P/MNNVL%s` and others
 * - shm.cc: `... via SHM/%s/%s`, and `... via direct shared memory` in older versions
 *
 * `Using network %s` (src/init.cc) is no evidence: it is logged even if no connection uses the network.
 */
export function ncclTransport(line: string): string | null {
  const [, via] = /NCCL INFO .* via (NET\/[^/]+|P2P|SHM|direct shared memory)/.exec(line) ?? [];
  if (via === undefined) return null;
  return via === "direct shared memory" ? "SHM" : via + (line.includes("/GDRDMA") ? "/GDRDMA" : "");
}

const CAUSE_LENGTH_MAX = 300;

/** Why a command failed. PyTorch adds lines of advice below its errors, and only NCCL's log explains those of NCCL. */
export function causeIn({ stdout, stderr }: Readonly<Record<"stdout" | "stderr", string>>): string | null {
  const lines = stderr.split("\n").filter((line) => line.trim() !== "");
  const error = lines.findLast((line) => /^[\w.]*Error: /.test(line)) ?? lines.at(-1);
  const warning = /nccl/i.test(error ?? "") ? stdout.match(/NCCL WARN .*/g)?.at(-1) : undefined;
  return (warning ?? error)?.trim().slice(0, CAUSE_LENGTH_MAX) ?? null;
}

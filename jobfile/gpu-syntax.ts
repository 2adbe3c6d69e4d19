import type { GpuKind } from "../model/job/gpu-kind.ts";

const oneName = String.raw`[A-Za-z][-\w /]{0,63}`;
const name = String.raw`${oneName}(?: ?\| ?${oneName}){0,7}`;
const size = String.raw`[1-9]\d{0,3} ?[Gg](?:i?[Bb])?`;
const amount = String.raw`[1-9]\d{0,2}|0\.(?!0+$)\d{1,3}`;
const migDevice = String.raw`(?:\dc\.)?\dg\.\d{1,3}gb(?:\+[a-z.]{1,16})?`;
/**
 * dstack's syntax: a name, several with `|` between them, or a range of memory, and after `:` how many GPUs of each node, or which part of one. Or
 * the profile of a MIG device, as `nvidia-smi -L` prints it.
 */
export const gpuPattern = new RegExp(
  String.raw`^(?:(?:${name}|${size}(?:\.\.(?:${size})?)?|\.\.${size})(?::(?:${amount}))?|${migDevice})$`,
);
export const GPU_ALLOWED =
  'a GPU model ("A100", "A100|H100"), a memory size ("80GB", "40GB..", "24GB..80GB") or a MIG device ("1g.10gb"); after a model or size, add ":4" for 4 GPUs per node or ":0.5" for half a GPU';

export interface RequestedGpus {
  /** Absent for `any`. */
  readonly kind?: GpuKind;
  readonly perNode?: number;
  /** The profile of a MIG device; a job has one such device. */
  readonly mig?: string;
}

/** The meaning of a text that fits `gpuPattern`. */
export function parseGpus(text: string): RequestedGpus {
  if (/^[\dc.]*\dg\./.test(text)) return { mig: text, perNode: 1 };
  const [kind = "", perNode] = text.split(":");
  return {
    ...(kind === "any" ? {} : { kind: kindOf(kind) }),
    ...(perNode === undefined ? {} : { perNode: Number(perNode) }),
  };
}

function kindOf(text: string): GpuKind {
  if (/^[a-z]/i.test(text)) return { kind: "name", name: text };
  const [least = "", most = least] = text.split("..").map((size) => size.replace(/ ?g.*/i, ""));
  return { kind: "memory", leastGB: Number(least), mostGB: most === "" ? null : Number(most) };
}

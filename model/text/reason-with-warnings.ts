/** One line for a list of jobs. The warning about idle GPUs is also the job's reason, and appears once. */
export function reasonWithWarnings({
  reason,
  warning = "",
}: {
  readonly reason: string;
  readonly warning?: string | undefined;
}): string {
  const warnings = warning.split("\n").filter((text) => !reason.includes(text));
  return [reason, ...warnings.map((text) => `warning: ${text}`)].filter(Boolean).join("; ");
}

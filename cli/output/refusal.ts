/** The option that fills each field of a call, where their names differ. */
const OPTIONS: ReadonlyMap<string, string> = new Map([
  ["for_whom", "for"],
  ["valid_ms", "expires"],
  ["deadline_after_ms", "deadline"],
  ["voter_replace_after_ms", "voter-replace-after"],
  ["node_timeout_ms", "node-timeout"],
  ["voters_max", "voters-max"],
  ["gpuName", "gpu-name"],
  ["memoryMib", "memory"],
  ["pricePerHour", "price"],
  ["dedicatedLeast", "dedicated"],
  ["dedicatedMost", "dedicated"],
  ["spotLeast", "spot"],
  ["spotMost", "spot"],
  ["diskGib", "disk"],
  ["imagePlan", "image-plan"],
  ["securityType", "security-type"],
  ["scaleSet", "scale-set"],
  ["availabilitySet", "availability-set"],
  ["metadataUrl", "metadata-url"],
  ["idleSeconds", "idle"],
]);

/**
 * A daemon's refusal that begins with a field of the call, reworded with the option and the value that the user typed.
 *
 * @param typed the values of the command's options, by their names without the leading dashes
 */
export function refusalAsTyped(message: string, typed: ReadonlyMap<string, unknown>): string {
  const [, field = "", rest = ""] = /^(\w+)((?::| has| is| must) .*)$/s.exec(message) ?? [];
  const option = OPTIONS.get(field) ?? field;
  if (!typed.has(option)) return message;
  const value = typed.get(option);
  const [, rule] = /^(?::| is -?\d+(?: ms)?;) (.*)$/s.exec(rest) ?? [];
  if (rule === undefined || typeof value !== "string") return `--${option}${rest}`;
  return `--${option} ${JSON.stringify(value)}: ${rule.replace(/0 to \d+ \((\d+ days)\)/, "at most $1")}`;
}

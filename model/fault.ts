/** One fault of an input: its place, what was found there, and what is allowed. */
export interface Fault {
  /** Where in the document, e.g. `properties.customMpiSettings.processCount`; empty for the whole. */
  readonly path: string;
  readonly found: string;
  readonly allowed: string;
}

/** The start of `found` for a field that the schema lacks. Clients read it in JSON. */
export const UNKNOWN_PROPERTY = "an unknown property";

/** The start of `allowed` if the advice for an unknown field is no other field. */
export const NO_SUCH_FIELD = "no such field; ";

/** `path: found X; allowed: Y` on one line, or `path: found X; did you mean Y?` if `allowed` is a question. */
export function describeFault(fault: Fault): string {
  const where = fault.path === "" ? "job file" : fault.path;
  return `${where}: found ${fault.found}; ${describeAllowed(fault)}`;
}

/** As `describeFault`, whose text is also sent and stored, but says `unknown field X` for an unknown property. */
export function describeFaultForTerminal(fault: Fault): string {
  if (!fault.found.startsWith(UNKNOWN_PROPERTY)) return describeFault(fault);
  return `unknown field ${fault.path}${fault.found.slice(UNKNOWN_PROPERTY.length)}; ${describeAllowed(fault)}`;
}

function describeAllowed({ allowed }: Fault): string {
  if (allowed.startsWith(NO_SUCH_FIELD)) return allowed.slice(NO_SUCH_FIELD.length);
  return allowed.endsWith("?") ? allowed : `allowed: ${allowed}`;
}

export const EXPOSED_PORTS_MAX = 16;
export const PORT_MAX = 65_535;
export const PORTS_ALLOWED = `up to ${EXPOSED_PORTS_MAX} ports from 1 to ${PORT_MAX}`;

/** Reads `6006,8265`, or `none`. Null for any other text. */
export function parsePorts(text: string): readonly number[] | null {
  if (text === "none") return [];
  if (!/^[1-9]\d*(?:,[1-9]\d*)*$/.test(text)) return null;
  const ports = text.split(",").map(Number);
  return ports.length <= EXPOSED_PORTS_MAX && ports.every((port) => port <= PORT_MAX) ? ports : null;
}

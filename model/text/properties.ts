/** Such as `time: 4h, gpus: 1`. */
export function describeProperties(properties: object = {}): string {
  return Object.entries(properties)
    .map(([name, value]) => `${name}: ${typeof value === "string" ? value : JSON.stringify(value)}`)
    .join(", ");
}

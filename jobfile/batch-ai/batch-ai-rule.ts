/** What is allowed, followed by the rule in the words of Batch AI's API definition. */
export function citing(allowed: string, rule: string): string {
  return `${allowed} (Batch AI: "${rule}")`;
}

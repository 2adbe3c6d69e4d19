/** The sentence for a reply of ListVoters; empty if its leader is too old to say. */
export function describeTolerance({
  members,
  toleratedFailures: spare,
}: {
  readonly members: readonly { readonly role: string }[];
  readonly toleratedFailures?: number;
}): string {
  if (spare === undefined) return "";
  const voters = members.filter(({ role }) => role === "voter").length;
  const has = `The mesh has ${voters} ${voters === 1 ? "voter" : "voters"}, and tolerates`;
  if (spare > 0) return `${has} ${spare} voter ${spare === 1 ? "failure" : "failures"}.`;
  return voters < 3 ? `${has} no voter failure: that takes 3 voters.` : `${has} no further voter failure.`;
}

/**
 * Tests whether a filter of jobs takes those of a submitter. It takes the caller's own, whatever the caller's role, unless
 * it names a user.
 *
 * @param user a name, `me` or `all`
 */
export function matchUser(caller: string, user = "me"): (submitter: string) => boolean {
  return (submitter) => user === "all" || submitter === (user === "me" ? caller : user);
}

import type { Identity } from "../security/identity.ts";
import type { Directory } from "./directory.ts";
import { whyNoAccess } from "./people.ts";
import { whyRemoved } from "./removed.ts";

/** Why the mesh refuses a certificate that is valid in itself, as text for its owner; null if it does not. */
export function whyRevoked(directory: Directory, identity: Identity): string | null {
  return whyRemoved(directory.removed(), identity) ?? whyNoAccess(directory.people(), identity);
}

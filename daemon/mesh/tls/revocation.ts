import type { Identity } from "../../security/identity.ts";
import type { Directory } from "../members/directory.ts";
import { whyNoAccess } from "../members/users.ts";
import { whyRemoved } from "../members/removed.ts";

/** Why the mesh refuses a certificate that is valid in itself, as text for its owner; null if it does not. */
export function whyRevoked(directory: Directory, identity: Identity): string | null {
  return whyRemoved(directory.removed(), identity) ?? whyNoAccess(directory.people(), identity);
}

import { z } from "zod";

/** RFC 1123 label, so that a name is valid in a DNS name, a URI, a path and a host file. */
const LABEL_PATTERN = /^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?$/;
const LABEL_CHARACTERS_MAX = 63;

function label(what: string) {
  return z
    .string()
    .max(LABEL_CHARACTERS_MAX, `${what} has at most ${LABEL_CHARACTERS_MAX} characters`)
    .regex(
      LABEL_PATTERN,
      `${what} may have only lower-case letters, digits and inner hyphens, for example "gpu-01"`,
    );
}

/** The name of a daemon (a node) or of a client: a DNS label of 1 to 63 characters in lower case. */
export const nodeNameSchema = label("a name");

/** The id of a mesh. It has the same form as a name, so that it is safe in the URI of a certificate. */
export const meshIdSchema = label("a mesh id");

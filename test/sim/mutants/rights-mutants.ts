import type { Mutant } from "./mutant.ts";

const TABLE = "test/admission/admission.test.ts";

/** Bugs that give a caller more rights than its credential has. */
export const RIGHTS_MUTANTS: readonly Mutant[] = [
  {
    bug: "unchecked-trial",
    what: "a trial is made without a check of its user's rights",
    edits: [
      {
        file: "scheduler/admission/admission.ts",
        find: "    return listPlannedSpecs(spec).flatMap((one) =>\n      Object.values(RIGHTS)",
        put: "    if (spec.trial?.sweep) return [];\n    return listPlannedSpecs(spec).flatMap((one) =>\n      Object.values(RIGHTS)",
      },
    ],
    unitTests: TABLE,
  },
  {
    bug: "token-has-user-role",
    what: "a personal token has its user's role instead of its own",
    edits: [{ file: "model/users/principal.ts", find: ", roleMax: role }", put: " }" }],
    unitTests: TABLE,
  },
  {
    bug: "unknown-is-owner",
    what: "a token that the mesh no longer knows is an owner",
    edits: [
      {
        file: "model/users/principal.ts",
        find: "token.expiresAt <= now) return null;",
        put: 'token.expiresAt <= now) return { ...subject, role: "owner" };',
      },
    ],
    unitTests: "test/admission/later-rights.test.ts",
  },
  {
    bug: "foreign-identity",
    what: "an export uses the cloud identity of any pool",
    edits: [
      {
        file: "state/files/exports.ts",
        find: "!identity || facts?.pool === pool",
        put: "!identity || facts?.pool !== undefined",
      },
    ],
    unitTests: "daemon/leader/cloud-identity.test.ts",
  },
];

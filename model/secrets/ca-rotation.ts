/** A certificate authority of the mesh, all in PEM. */
export interface MeshAuthority {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
  /** This key as certified by the previous key, that one by its predecessor, and so on. Absent for the first key. */
  readonly chainPem?: string;
}

/** The newest replacement of the authority. From its beginning, `Mesh.authority` is the new one. */
export interface CaRotation {
  /** 1, 2, 3, ... */
  readonly number: number;
  /** Kept after it is retired, see `formerKeys`. */
  readonly previous: MeshAuthority;
  /** The private keys (PEM) before `previous`, the newest first. */
  readonly olderKeys?: readonly string[];
  readonly certified: readonly KeyHolder[];
  readonly stage:
    /** Both keys are trusted. `oldTokens` are the ids of the join and API tokens that derive from the old one. */
    | { readonly kind: "rotating"; readonly since: number; readonly oldTokens: readonly string[] }
    /** The old key is refused. `untold` are the numbers of the nodes that have not confirmed that. */
    | { readonly kind: "retired"; readonly since: number; readonly untold: readonly number[] };
}

/** A node, by number, or a user whose key has a certificate of the new authority. `digest` covers key and identity. */
export type KeyHolder = { readonly digest: string } & ({ readonly node: number } | UserHolder);

interface UserHolder {
  readonly user: string;
  /** The reply with the certificate may have been lost. */
  readonly unconfirmed?: true;
}

/** The fields of the mesh's record that hold keys. */
export interface MeshKeys {
  readonly authority: MeshAuthority;
  /** Absent before the first one. */
  readonly rotation?: CaRotation;
}

/** The certificates (PEM) that members should trust, the newest first. */
export function trustedAuthorities({ authority, rotation }: MeshKeys): string {
  return (
    authority.certificatePem + (rotation?.stage.kind === "rotating" ? rotation.previous.certificatePem : "")
  );
}

/** The replaced private keys (PEM), the newest first. They open the values of ended jobs, and any that a rotation overtook. */
export function formerKeys({ rotation }: MeshKeys): readonly string[] {
  return rotation === undefined ? [] : [rotation.previous.privateKeyPem, ...(rotation.olderKeys ?? [])];
}

/* The commands of a rotation; see Command. */

export type CaRotationCommand = BeginCaRotation | NoteCertified | ResealSecrets | RetireCa;

export interface BeginCaRotation {
  readonly kind: "beginCaRotation";
  readonly at: number;
  readonly number: number;
  readonly authority: MeshAuthority;
}

/** The holders have got the certificate and the trust of this stage. */
export interface NoteCertified {
  readonly kind: "noteCertified";
  readonly at: number;
  readonly number: number;
  readonly stage: CaRotation["stage"]["kind"];
  readonly holders: readonly KeyHolder[];
}

/** Replaces sealed values wherever they still are, except in ended jobs. So it never undoes a change that came in between. */
export interface ResealSecrets {
  readonly kind: "resealSecrets";
  readonly at: number;
  readonly values: readonly (readonly [before: string, after: string])[];
}

export interface RetireCa {
  readonly kind: "retireCa";
  readonly at: number;
  readonly number: number;
  readonly by: string;
  /** Also if something is pending. */
  readonly force: boolean;
}

import type { CaRotation__Output as CaRotation } from "../../../proto/gen/gpumesh/v1/CaRotation.ts";
import type { Connection } from "../connection.ts";

export interface CaRotationCalls {
  /** The newest rotation of the CA key, with everything that still depends on the old key. */
  caRotation(): Promise<CaRotation>;
  /** Makes a new key, which is trusted beside the old one. `number` is one more than that of the newest rotation. */
  beginCaRotation(number: number): Promise<CaRotation>;
  /** Retires the old key. Without `force`, it is refused while anything is pending. */
  finishCaRotation(number: number, options?: { readonly force?: boolean }): Promise<CaRotation>;
}

export function caRotationCalls(connection: Connection): CaRotationCalls {
  return {
    caRotation: () => connection.unary("getCaRotation", {}),
    beginCaRotation: (number) => connection.unary("beginCaRotation", { number }),
    finishCaRotation: (number, { force = false } = {}) =>
      connection.unary("finishCaRotation", { number, force }),
  };
}

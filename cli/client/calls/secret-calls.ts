import { randomUUID } from "node:crypto";
import type { KeptSecret__Output } from "../../../proto/gen/gpumesh/v1/KeptSecret.ts";
import type { Connection } from "../connection.ts";

export interface SecretCalls {
  /**
   * Stores a value that jobs and set-up tasks refer to by this name; null removes it. With a workspace, users who have a
   * role for another one cannot use it.
   */
  setSecret(
    name: string,
    value: string | null,
    options?: { readonly workspace?: string; readonly requestId?: string },
  ): Promise<void>;
  /** All secrets, without their values. */
  secrets(): Promise<readonly KeptSecret__Output[]>;
}

export function secretCalls(connection: Connection): SecretCalls {
  return {
    async setSecret(name, value, { workspace = "", requestId = randomUUID() } = {}) {
      const request = { requestId, name, workspace, ...(value === null ? {} : { value }) };
      await connection.unary("setSecret", request);
    },
    async secrets() {
      const reply = await connection.unary("listSecrets", {});
      return reply.secrets;
    },
  };
}

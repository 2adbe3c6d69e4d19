import { randomUUID } from "node:crypto";
import type { KeptSecret__Output } from "../../../proto/gen/gpumesh/v1/KeptSecret.ts";
import { ApiError } from "../api-error.ts";
import type { Connection } from "../connection.ts";

export interface SecretCalls {
  /**
   * Stores a value that jobs and set-up tasks refer to by this name; null removes it. With a workspace, only that
   * workspace's jobs get it. A personal secret is only for the caller's jobs; a contributor's is always personal.
   */
  setSecret(
    name: string,
    value: string | null,
    options?: { readonly workspace?: string; readonly personal?: boolean; readonly requestId?: string },
  ): Promise<{ readonly personal: boolean }>;
  /** The mesh's secrets and the caller's personal ones, without their values. */
  secrets(): Promise<readonly KeptSecret__Output[]>;
}

export function secretCalls(connection: Connection): SecretCalls {
  return {
    async setSecret(name, value, { workspace = "", personal = false, requestId = randomUUID() } = {}) {
      if (personal && workspace !== "")
        throw new ApiError(
          "INVALID_ARGUMENT",
          "a personal secret has no workspace: give only one of the two",
        );
      const request = { requestId, name, ...(value === null ? {} : { value }) };
      return personal
        ? connection.unary("setPersonalSecret", request)
        : connection.unary("setSecret", { ...request, workspace });
    },
    async secrets() {
      const reply = await connection.unary("listSecrets", {});
      return reply.secrets;
    },
  };
}

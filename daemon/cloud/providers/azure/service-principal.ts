import { z } from "zod";
import type { AzureAccount } from "../../../../scheduler/model/pool/azure-account.ts";

const ANSWER_MS_MAX = 30_000;

const granted = z.object({ access_token: z.string(), expires_in: z.coerce.number() });
const refused = z.object({ error: z.string(), error_description: z.string().default("") });

/**
 * Tokens for an application's id and secret, by the client credentials flow of the Microsoft identity platform (RFC 6749,
 * section 4.4). It asks the account's authority and nobody else, whatever the environment says. The SDK keeps the tokens.
 */
export function servicePrincipal(
  { authority, tenant, client }: AzureAccount,
  secret: string,
): { getToken(scopes: string | string[]): Promise<{ token: string; expiresOnTimestamp: number }> } {
  return {
    async getToken(scopes) {
      const scope = [scopes].flat().join(" ");
      const response = await fetch(`${authority}/${encodeURIComponent(tenant)}/oauth2/v2.0/token`, {
        method: "POST",
        body: new URLSearchParams({
          grant_type: "client_credentials",
          client_id: client,
          client_secret: secret,
          scope,
        }),
        redirect: "error",
        signal: AbortSignal.timeout(ANSWER_MS_MAX),
      }).catch((error: unknown) => {
        const why = error instanceof Error ? (error.cause ?? error) : error;
        throw new Error(`${authority} cannot be reached: ${String(why)}`);
      });
      const answer: unknown = await response.json().catch(() => null);
      const { data } = granted.safeParse(answer);
      if (data !== undefined)
        return { token: data.access_token, expiresOnTimestamp: Date.now() + data.expires_in * 1_000 };
      const why = refused.safeParse(answer).data?.error_description ?? `status ${response.status}`;
      throw Object.assign(new Error(`${authority} gives no token: ${why}`), { statusCode: response.status });
    },
  };
}

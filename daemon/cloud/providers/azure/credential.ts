import { z } from "zod";
import { errorMessage } from "../../../../runtime/errors.ts";
import { httpRequest, type HttpRequest } from "../../../../runtime/http-request.ts";
import type { AzureAccount } from "../../../../model/pool/azure-account.ts";
import { azure } from "../../notices/azure.ts";

const ANSWER_MS_MAX = 30_000;

const granted = z.object({
  access_token: z.string(),
  /** Seconds from the token's issue, which is long ago if the metadata service has cached it. */
  expires_in: z.coerce.number(),
  /** Unix seconds; only the metadata service gives it. */
  expires_on: z.coerce.number().optional(),
});
const refused = z.object({ error_description: z.string() });

interface TokenRequest extends Omit<HttpRequest, "timeoutMs"> {
  readonly url: URL;
  /** Statuses that look like a refusal, but pass. */
  readonly transient?: readonly number[];
}

interface Token {
  readonly token: string;
  readonly expiresOnTimestamp: number;
}

/** Logs in as the account says, and never falls back to another identity. The SDK keeps the tokens. */
export function credential(account: AzureAccount, secret: string): { getToken(): Promise<Token> } {
  return {
    getToken: async () =>
      requestToken(
        account.managedIdentity === true ? managedIdentity(account) : servicePrincipal(account, secret),
      ),
  };
}

/** The client credentials flow: RFC 6749, section 4.4. */
function servicePrincipal(
  { authority, endpoint, tenant, client }: AzureAccount,
  secret: string,
): TokenRequest {
  const form = {
    grant_type: "client_credentials",
    client_id: client,
    client_secret: secret,
    scope: `${endpoint}/.default`,
  };
  return {
    url: new URL(`${authority}/${encodeURIComponent(tenant)}/oauth2/v2.0/token`),
    route: "proxy",
    method: "POST",
    headers: { "content-type": "application/x-www-form-urlencoded" },
    body: new URLSearchParams(form).toString(),
  };
}

/** See managed-identities-azure-resources/how-to-use-vm-token.md in MicrosoftDocs/entra-docs. */
function managedIdentity({ metadataUrl = azure.url, endpoint, client }: AzureAccount): TokenRequest {
  const url = new URL("/metadata/identity/oauth2/token?api-version=2018-02-01", metadataUrl);
  url.searchParams.set("resource", `${endpoint}/`);
  if (client !== "") url.searchParams.set("client_id", client);
  return { url, route: "direct", headers: { Metadata: "true" }, transient: [404, 410] };
}

async function requestToken({ url, transient = [], ...request }: TokenRequest): Promise<Token> {
  const { status, text } = await httpRequest(url, { ...request, timeoutMs: ANSWER_MS_MAX }).catch(
    (error: unknown) => {
      throw new Error(`${url.origin} cannot be reached: ${errorMessage(error)}`);
    },
  );
  const answer: unknown = await new Response(text).json().catch(() => null);
  const { data } = granted.safeParse(answer);
  if (data !== undefined) {
    const { access_token: token, expires_on: endS = Date.now() / 1_000 + data.expires_in } = data;
    return { token, expiresOnTimestamp: endS * 1_000 };
  }
  const why = refused.safeParse(answer).data?.error_description ?? `status ${status}`;
  const error = new Error(`${url.origin} gives no token: ${why}`);
  throw transient.includes(status) ? error : Object.assign(error, { statusCode: status });
}

// Needs: shared data, prepared data
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { z } from "zod";
import { contextOf, machine, NOW, propose, storeOfMesh } from "../../../daemon/api/api.fixture.ts";
import type { ApiContext } from "../../../daemon/api/api-context.ts";
import { answerBatchAi } from "../../../daemon/http/batch-ai/answer-batch-ai.ts";
import { createAuthority } from "../../../daemon/security/ca.ts";
import { hashSecret } from "../../../daemon/security/join-token.ts";

const data = join(import.meta.dirname, "../../../../shared/data/batch-ai");
const read = (path: string): unknown => JSON.parse(readFileSync(join(data, path), "utf8"));

interface Operation {
  readonly operationId: string;
  readonly responses: Readonly<Record<string, { readonly schema?: { readonly $ref: string } }>>;
  readonly "x-ms-examples": Readonly<Record<string, { readonly $ref: string }>>;
}
interface Swagger {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly definitions: Readonly<Record<string, { readonly properties?: object }>>;
}
const swagger = read("swagger/BatchAI.json") as Swagger;
/** The file leaves out the type of objects. Without it, any value would do. */
const definitions = Object.fromEntries(
  Object.entries(swagger.definitions).map(([name, one]) => [
    name,
    one.properties === undefined ? one : { type: "object", ...one },
  ]),
);

/** What has to be there for the next ones. Everything else can be asked for in any order. */
const order = ["PutWorkspace", "PutExperiment", "PutFileServer", "PutCluster", "PutJob"];
const last = [
  "TerminateJob",
  "DeleteJob",
  "DeleteExperiment",
  "DeleteCluster",
  "DeleteFileServer",
  "DeleteWorkspace",
];
const examples = readdirSync(join(data, "swagger-examples")).map((name) => name.replace(".json", ""));
const others = examples.filter((name) => ![...order, ...last].includes(name));

it("takes the request of every published example, and gives an answer that the definition allows", async () => {
  const store = await storeOfMesh(await createAuthority("mesh-1"));
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  const secret = "A".repeat(22);
  const token = {
    id: "0123abcd",
    name: "tester",
    secretHash: hashSecret(secret),
    role: "owner",
    by: "admin",
  } as const;
  const made = {
    kind: "createApiToken",
    at: NOW,
    requestId: "create-token",
    token: { ...token, expiresAt: NOW + 1 },
  } as const;
  await propose(store, made);
  // The node makes the folder of the file server.
  const said = [{ data: Buffer.from("/mnt/data/files") }, { exit: { code: 0 } }];
  const tunnel = (): unknown => Object.assign(said.values(), { write() {}, end() {} });
  const peers = { connection: () => ({ peer: { tunnel } }) } as unknown as ApiContext["peers"];
  const context = contextOf(store, { ownProviders: ["local"], peers });

  expect(examples).toHaveLength(29);
  for (const name of [...order, ...others, ...last]) {
    const { parameters } = read(`swagger-examples/${name}.json`) as {
      readonly parameters: Record<string, unknown>;
    };
    const { verb, template, operation } = operationOf(name);
    const path = template
      .replaceAll(/\{(\w+)\}/g, (_, parameter: string) => String(parameters[parameter]))
      // One example has this slip.
      .replace("experimnet", "experiment");
    const query = new URLSearchParams({ "api-version": "2018-05-01" });
    if (typeof parameters["outputdirectoryid"] === "string")
      query.set("outputdirectoryid", parameters["outputdirectoryid"]);
    const body = parameters["parameters"] === undefined ? "" : JSON.stringify(parameters["parameters"]);
    const answer = await answerBatchAi(
      { context, self: "one" },
      {
        method: verb.toUpperCase(),
        path: `${path}?${query.toString()}`,
        origin: "https://mesh:7481",
        from: "127.0.0.1",
        headers: { authorization: `Bearer gmt_${token.id}_${secret}` },
        body: Buffer.from(body),
      },
    );
    if (!(answer.body instanceof Uint8Array)) throw new Error(`${name} is answered with a stream`);
    const text = Buffer.from(answer.body).toString();
    expect(answer.status, `${name}: ${text}`).toBe(200);
    const { schema } = operation.responses["200"] ?? {};
    if (schema === undefined) expect(text, name).toBe("");
    else {
      const form = { $schema: "http://json-schema.org/draft-07/schema#", ...schema, definitions };
      const checked = z
        .fromJSONSchema(form as Parameters<typeof z.fromJSONSchema>[0])
        .safeParse(JSON.parse(text));
      expect(checked.error?.issues, `${name}: ${text}`).toBeUndefined();
    }
  }
});

function operationOf(example: string): {
  readonly verb: string;
  readonly template: string;
  readonly operation: Operation;
} {
  for (const [template, verbs] of Object.entries(swagger.paths))
    for (const [verb, operation] of Object.entries(verbs))
      if (Object.values(operation["x-ms-examples"]).some(({ $ref }) => $ref.endsWith(`/${example}.json`)))
        return { verb, template, operation };
  throw new Error(`no operation has the example ${example}`);
}

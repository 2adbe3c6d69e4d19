import { join } from "node:path";
import protobuf from "protobufjs";
import { declarationOf, isCallName } from "../../proto/api-calls.ts";
import { code, headingLink, page, prose, table } from "./markdown.ts";

type Definition = protobuf.Type | protobuf.Enum;

const INTRODUCTION = `Every daemon serves \`gpumesh.v1.Api\` over gRPC, to clients with a certificate of the mesh. With an API token, its
HTTPS port takes the same calls as JSON at \`/gpumesh.v1.Api/CALL\`. [Scripting](../jobs/scripting.md) has examples.

Fields are listed by their JSON names. Times are Unix milliseconds. 0 or \`""\` means "not set" unless a field says
otherwise.`;

const ROLE_ORDER = ["reader", "contributor", "operator", "owner"];

const ROLES = `Each [role](../operating/users.md) includes those before it: ${ROLE_ORDER.join(", ")}. The table lists
each call under its least role. "Whole mesh" means that a role for one workspace is not enough.`;

const CALLS = `Unless it names other messages, a call takes the \`Request\` and returns the \`Reply\` that follow it.`;

const ERRORS = [
  ["`INVALID_ARGUMENT`", "The request is wrong. Do not retry."],
  ["`NOT_FOUND`", "The request names something that does not exist."],
  ["`FAILED_PRECONDITION`", "The current state forbids the request."],
  ["`PERMISSION_DENIED`", "The caller may not do this."],
  ["`RESOURCE_EXHAUSTED`", "A limit of the service is reached."],
  ["`UNAVAILABLE`", "There is no leader, or it changed. Retry on any daemon, with the same `requestId`."],
];

export function renderApiPage(): string {
  const root = new protobuf.Root();
  root
    .loadSync(join(import.meta.dirname, "../../proto/gpumesh/v1/api.proto"), { alternateCommentMode: true })
    .resolveAll();
  const calls = root.lookupService("Api").methodsArray.toSorted(byName);
  const besideCalls = new Set<Definition>(calls.flatMap(ownMessages));
  const withoutTokens = calls.filter(
    (call) => declaration(call).tokens === false || call.requestStream === true,
  );
  const selfService = calls.filter((call) => declaration(call).selfService === true);
  return page("API reference", "proto/gpumesh/v1/ and proto/api-calls.ts", [
    INTRODUCTION,
    "## Errors",
    table(["Status", "Meaning"], ERRORS),
    "## Roles",
    ROLES,
    table(["Role", "Calls"], roleRows(calls)),
    `Users without the role may also make these calls, but only for their own things: ${callLinks(selfService)}.`,
    `An API token with the role may make all calls except ${callLinks(withoutTokens)}.`,
    "## Calls",
    CALLS,
    ...calls.flatMap(callSection),
    "## Messages",
    ...usedDefinitions(calls)
      .filter((definition) => !besideCalls.has(definition))
      .toSorted(byName)
      .flatMap((definition) => definitionSection("###", definition)),
  ]);
}

function declaration({ name }: protobuf.Method): ReturnType<typeof declarationOf> {
  if (!isCallName(name)) throw new Error(`${name} is missing in proto/api-calls.ts`);
  return declarationOf(name);
}

function roleRows(calls: readonly protobuf.Method[]): readonly (readonly string[])[] {
  const rank = (call: protobuf.Method): number => ROLE_ORDER.indexOf(declaration(call).role);
  const groups = Map.groupBy(
    calls.toSorted((a, b) => rank(a) - rank(b)),
    (call) => {
      const { role, scope } = declaration(call);
      return scope === "mesh" ? `${role}, whole mesh` : role;
    },
  );
  return [...groups].map(([role, members]) => [role, callLinks(members)]);
}

function callLinks(calls: readonly protobuf.Method[]): string {
  return calls.map(({ name }) => headingLink(name)).join(", ");
}

/** The request and the reply, if they are named after the call. */
function ownMessages({
  name,
  resolvedRequestType,
  resolvedResponseType,
}: protobuf.Method): readonly protobuf.Type[] {
  return [resolvedRequestType, resolvedResponseType]
    .filter((type) => type !== null)
    .filter((type) => type.name === `${name}Request` || type.name === `${name}Reply`);
}

function callSection(call: protobuf.Method): readonly string[] {
  if (call.comment === null) throw new Error(`${call.name} needs a comment in api.proto`);
  const own = ownMessages(call);
  const sentence = (verb: string, name: string, isStream = false): readonly string[] => {
    if (isStream) return [`${verb} a stream of ${headingLink(name)}.`];
    return own.some((type) => type.name === name) ? [] : [`${verb} ${headingLink(name)}.`];
  };
  return [
    `### ${call.name}`,
    prose(call.comment),
    [
      ...sentence("Takes", call.requestType, call.requestStream),
      ...sentence("Returns", call.responseType, call.responseStream),
    ].join(" "),
    ...own.flatMap((type) => definitionSection("####", type)),
  ];
}

function usedDefinitions(calls: readonly protobuf.Method[]): readonly Definition[] {
  const used = new Set<Definition | null>(
    calls.flatMap((call) => [call.resolvedRequestType, call.resolvedResponseType]),
  );
  // The loop also visits the entries that it adds.
  for (const definition of used)
    if (definition instanceof protobuf.Type)
      for (const field of definition.fieldsArray) used.add(field.resolvedType);
  return [...used].filter((definition) => definition !== null);
}

function definitionSection(level: string, definition: Definition): readonly string[] {
  const items =
    definition instanceof protobuf.Type
      ? definition.fieldsArray.map((field) =>
          listItem(`${code(field.name)} (${fieldType(field)})`, field.comment),
        )
      : Object.keys(definition.values).map((name) => listItem(code(name), definition.comments[name] ?? null));
  return [`${level} ${definition.name}`, prose(definition.comment ?? ""), items.join("\n") || "No fields."];
}

function fieldType({ type, resolvedType, repeated, map, partOf }: protobuf.Field): string {
  const name = resolvedType === null ? type : headingLink(resolvedType.name);
  if (repeated) return `list of ${name}`;
  if (map) return `map to ${name}`;
  if (partOf === null) return name;
  return partOf.oneof.length === 1 ? `${name}, optional` : `${name}, oneof ${code(partOf.name)}`;
}

function listItem(term: string, comment: string | null): string {
  return comment === null ? `- ${term}` : `- ${term}: ${prose(comment)}`;
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}

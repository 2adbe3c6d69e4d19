import type { JobFile__Output } from "../../../proto/gen/gpumesh/v1/JobFile.ts";
import type { JobFiles__Output } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import { linkTo } from "./file-links.ts";
import { propertiesIn } from "./body.ts";
import { RequestFault } from "./fault.ts";
import { numberOf, page, placeOfPage } from "./page.ts";
import { nodesOf } from "./remote-login.ts";
import { instant, resourceOf } from "./resource-id.ts";
import type { AuthorizedRequest, Reply } from "./route.ts";

const MINUTE = 60_000;
export const LINK_MINUTES = { least: 5, most: 600, otherwise: 60 };
/** Where stdout, stderr and the output of the job's preparation are. */
const LOGS_ID = "stdouterr";

interface Entry {
  readonly name: string;
  /** Null for a folder. */
  readonly file: JobFile__Output | null;
  readonly node: string;
}

/** What the newest attempt has in one folder of one of its output directories. */
export async function listOutputFiles(asked: AuthorizedRequest): Promise<Reply> {
  const { query, context, store, origin, holder } = asked;
  const resource = resourceOf(asked);
  const minutes = numberOf(asked, "linkexpiryinminutes", LINK_MINUTES);
  const folder = folderOf(query.get("outputdirectoryid"), query.get("directory") ?? ".", resource.body);
  const record = resource.job === undefined ? undefined : store.view().job(resource.job);
  const nodes = record === undefined ? [] : nodesOf(record);
  const { id: job = 0, attempts: attempt = 0 } = record ?? {};
  const entries = nodes.length === 0 ? [] : entriesOf(await filesOf(asked, job, attempt), nodes, folder);
  const after = placeOfPage(asked) ?? "";
  const expiresAt = context.now() + minutes * MINUTE;
  return page(
    asked,
    entries
      .filter(({ name }) => name > after)
      .map(({ name, file, node }) => ({
        place: name,
        present: () =>
          file === null
            ? { name, fileType: "directory" }
            : {
                name,
                fileType: "file",
                downloadUrl: `${origin}${linkTo(context, { job, attempt, node, path: file.path }, expiresAt, holder)}`,
                properties: { lastModified: instant(file.changedAtMs), contentLength: file.size },
              },
      })),
  );
}

/** The folder as the mesh lists it, with a slash at its end. */
function folderOf(id: string | null, directory: string, body: string): string {
  const known = (propertiesIn(body)["outputDirectories"] ?? []) as readonly { readonly id: string }[];
  const ids = [LOGS_ID, ...known.map((one) => one.id)];
  const target = "outputdirectoryid";
  if (id === null || !ids.includes(id)) {
    const message = `${target} is ${id === null ? "missing" : JSON.stringify(id.slice(0, 80))}: give ${ids.join(" or ")}`;
    throw new RequestFault(
      400,
      id === null ? "MissingRequiredParameter" : "InvalidQueryParameterValue",
      message,
      { target },
    );
  }
  const parts = directory.split("/").filter((part) => part !== "" && part !== ".");
  if (parts.includes(".."))
    throw new RequestFault(
      400,
      "InvalidQueryParameterValue",
      "directory must be inside the output directory",
      {
        target: "directory",
      },
    );
  return [id === LOGS_ID ? "logs" : `outputs/${id}`, ...parts, ""].join("/");
}

/** By the nodes that answer. Fails if none does. */
async function filesOf(
  { context, self }: Pick<AuthorizedRequest, "context" | "self">,
  jobId: number,
  attempt: number,
): Promise<ReadonlyMap<string, readonly JobFile__Output[]>> {
  const call = context.peers.connection(self)?.api.listJobFiles({ jobId, attempt });
  if (call === undefined) throw new Error("this daemon cannot call itself");
  const found = new Map<string, JobFile__Output[]>();
  const faults: string[] = [];
  try {
    for await (const { node, files, fault } of call as AsyncIterable<JobFiles__Output>)
      if (fault === "") found.set(node, [...(found.get(node) ?? []), ...files]);
      else faults.push(`the files on ${node} cannot be listed: ${fault}`);
  } catch (error) {
    throw callErrorOf(error);
  }
  if (found.size === 0) throw new RequestFault(409, "NodeNotAvailable", faults.join("; "));
  return found;
}

/**
 * The entries of one folder, by name. Nodes that share a file system all list the same file. Where nodes have files of
 * their own under one name, the first node's keeps it, and the others have their node in theirs, as Batch AI's logs have.
 */
function entriesOf(
  found: ReadonlyMap<string, readonly JobFile__Output[]>,
  nodes: readonly string[],
  folder: string,
): readonly Entry[] {
  const entries = new Map<string, Entry>();
  for (const node of nodes)
    for (const file of found.get(node) ?? []) {
      if (!file.path.startsWith(folder) || file.link !== "") continue;
      const [name = "", ...below] = file.path.slice(folder.length).split("/");
      const known = entries.get(name);
      if (below.length > 0) entries.set(name, { name, file: null, node });
      else if (known === undefined) entries.set(name, { name, file, node });
      else if (known.file?.size !== file.size || known.file.changedAtMs !== file.changedAtMs) {
        const own = name.replace(/(\.[^.]*)?$/, (end) => `-${node}${end}`);
        entries.set(own, { name: own, file, node });
      }
    }
  return [...entries.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

import type { AddJoinToken, InitialiseMesh } from "../../model/command.ts";
import { FORMAT } from "../../model/format.ts";
import { nodeId } from "../../model/ids.ts";
import type { DaemonConfig, Bootstrap } from "./data-folder.ts";

/** The first commands of a new mesh. The token comes last: once it is committed, the others are too. */
export function bootstrapCommands(
  meshBootstrap: Bootstrap,
  { meshId, name }: DaemonConfig,
): readonly (InitialiseMesh | AddJoinToken)[] {
  const at = Date.now();
  return [
    {
      kind: "initialiseMesh",
      at,
      meshId,
      authority: meshBootstrap.authority,
      founder: nodeId(name),
      format: FORMAT,
      ownJobsOnly: true,
    },
    { kind: "addJoinToken", at, ...meshBootstrap.token },
  ];
}

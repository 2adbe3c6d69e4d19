import { randomUUID } from "node:crypto";
import { Command } from "commander";
import type { LogInReply__Output } from "../../proto/gen/gpumesh/v1/LogInReply.ts";
import { loadMesh } from "../../proto/load.ts";
import { shellWord } from "../../scheduler/model/text/shell-word.ts";
import { ChannelError, fetchAuthority, openJoiningChannel, unusedCredentials } from "../mesh/tls/channels.ts";
import { createKeyAndRequest } from "../security/ca.ts";
import { writeClientContext } from "../security/credentials-store.ts";
import { parseJoinToken } from "../security/join-token.ts";
import { askMesh } from "../setup/ask-mesh.ts";
import { mustBeWritable, wantsContext } from "../setup/context-location.ts";
import { SetupError } from "../setup/data-folder.ts";
import { formatExamples } from "./examples.ts";
import { contextOption, defaultContextDir } from "./node-options.ts";

/** `gpumesh login`: a user's first command on a machine that is no part of the mesh. */
export function loginCommand(): Command {
  return new Command("login")
    .description("get your credentials for a mesh, on any machine that reaches it")
    .argument("<token>", "from gpumesh user create")
    .addOption(contextOption())
    .addHelpText("after", formatExamples("login TOKEN"))
    .action(async (token: string, { contextDir }: { readonly contextDir: string }) => {
      const name = await logIn(token, contextDir);
      const where = contextDir === defaultContextDir() ? "" : ` --context ${shellWord(contextDir)}`;
      process.stdout.write(
        `You are ${name}; ${contextDir} has your credentials. To see the mesh: gpumesh status${where}\n`,
      );
    });
}

/** Trusts only the authority that the token names. Returns the user's name. */
async function logIn(text: string, contextDir: string): Promise<string> {
  const parsed = parseJoinToken(text);
  if (parsed.kind === "fault") throw new SetupError(parsed.message);
  const { address, digest, id: tokenId, secret: tokenSecret } = parsed.token;
  await mustBeWritable(contextDir);
  const authorityPem = await fetchAuthority(address, digest).catch((error: unknown) => {
    throw error instanceof ChannelError ? new SetupError(error.message) : error;
  });
  if (!(await wantsContext(contextDir, digest, authorityPem)))
    throw new SetupError(
      `${contextDir} already has valid credentials of this mesh, and nothing was changed; for others, give another --context-dir`,
    );
  const { requestPem: certificateRequest, privateKeyPem } = await createKeyAndRequest("person");
  const channel = openJoiningChannel(address, authorityPem);
  const certificates = new (loadMesh().Certificates)(address, unusedCredentials, {
    channelOverride: channel,
  });
  const request = { requestId: randomUUID(), tokenId, tokenSecret, certificateRequest };
  const reply = await askMesh<LogInReply__Output>(address, channel, (call, done) =>
    certificates.logIn(request, call, done),
  );
  await writeClientContext(contextDir, {
    credentials: {
      authorityPem: reply.authorities || authorityPem,
      certificatePem: reply.certificate,
      privateKeyPem,
    },
    meshId: reply.meshId,
    addresses: [...new Set([address, ...reply.addresses])],
  });
  return reply.name;
}

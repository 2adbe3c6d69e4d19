import { randomUUID } from "node:crypto";
import { Command } from "commander";
import { loadMesh } from "../../proto/load.ts";
import { parseAddress } from "../../model/text/address.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { ChannelError, fetchAuthority, openJoiningChannel, unusedCredentials } from "../mesh/tls/channels.ts";
import { createKeyAndRequest } from "../security/ca.ts";
import { writeClientContext } from "../security/credentials-store.ts";
import { parseJoinToken } from "../security/join-token.ts";
import { askMesh } from "../setup/ask-mesh.ts";
import { mustBeWritable, wantsContext } from "../setup/context-location.ts";
import { SetupError } from "../setup/data-folder.ts";
import { isContextRevoked } from "../setup/revoked-context.ts";
import { formatExamples } from "./examples.ts";
import { contextOption, defaultContextDir, withPort } from "./node-options.ts";

/** `gpumesh login`: a user's first command on a machine that is no part of the mesh. */
export function loginCommand(): Command {
  return new Command("login")
    .description("get your credentials for a mesh, on any machine that reaches it")
    .argument("<token>", "from gpumesh user create")
    .option("--address <host:port>", "reach the mesh only here, as through ssh -L 7480:NODE:7480")
    .addOption(contextOption())
    .addHelpText("after", formatExamples("login TOKEN"))
    .action(
      async (
        token: string,
        { contextDir, address }: { readonly contextDir: string; readonly address?: string },
      ) => {
        const name = await logIn(token, contextDir, address && withPort(address));
        const where = contextDir === defaultContextDir() ? "" : ` --context ${shellWord(contextDir)}`;
        process.stdout.write(
          `Logged in as ${name}. Your credentials are in ${contextDir}. To see the mesh: gpumesh status${where}\n`,
        );
      },
    );
}

/** Trusts only the authority that the token names. Returns the user's name. */
async function logIn(text: string, contextDir: string, through: string | undefined): Promise<string> {
  if (through !== undefined && parseAddress(through) === null)
    throw new SetupError(`--address ${JSON.stringify(through)}: give HOST or HOST:PORT`);
  const parsed = parseJoinToken(text);
  if (parsed.kind === "fault") throw new SetupError(parsed.message);
  const { digest, id: tokenId, secret: tokenSecret } = parsed.token;
  const address = through ?? parsed.token.address;
  await mustBeWritable(contextDir);
  const authorityPem = await fetchAuthority(address, digest).catch((error: unknown) => {
    const hint =
      through === undefined ? "\nIf you connect through a forwarded port, add --address 127.0.0.1:PORT" : "";
    throw error instanceof ChannelError ? new SetupError(error.message + hint) : error;
  });
  const isWanted =
    (await wantsContext(contextDir, digest, authorityPem)) || (await isContextRevoked(contextDir, address));
  if (!isWanted)
    throw new SetupError(
      `${contextDir} already has valid credentials for this mesh, so nothing was changed. To log in as another user, give another --context-dir`,
    );
  const { requestPem: certificateRequest, privateKeyPem } = await createKeyAndRequest("person");
  const channel = openJoiningChannel(address, authorityPem);
  const certificates = new (loadMesh().Certificates)(address, unusedCredentials, {
    channelOverride: channel,
  });
  const request = { requestId: randomUUID(), tokenId, tokenSecret, certificateRequest };
  const reply = await askMesh(address, certificates, "logIn", request);
  const isForwarded =
    through !== undefined ||
    (address.startsWith("127.") && !reply.addresses.some((one) => one.startsWith("127.")));
  await writeClientContext(contextDir, {
    credentials: {
      authorityPem: reply.authorities,
      certificatePem: reply.certificate,
      privateKeyPem,
    },
    meshId: reply.meshId,
    ...(isForwarded
      ? { addresses: [address], forwarded: true }
      : { addresses: [...new Set([address, ...reply.addresses])] }),
  });
  return reply.name;
}

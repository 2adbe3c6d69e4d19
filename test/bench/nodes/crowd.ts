import { randomUUID } from "node:crypto";
import { createSecureContext } from "node:tls";
import { DialPolicy } from "../../../daemon/mesh/dial-policy.ts";
import { fetchAuthority, openJoiningChannel, unusedCredentials } from "../../../daemon/mesh/tls/channels.ts";
import { Directory } from "../../../daemon/mesh/members/directory.ts";
import { membersOf, witnessesOf } from "../../../daemon/mesh/members/directory-wire.ts";
import { createKeyAndRequest } from "../../../daemon/security/ca.ts";
import { parseJoinToken, type JoinToken } from "../../../daemon/security/join-token.ts";
import { askMesh } from "../../../daemon/setup/ask-mesh.ts";
import type { JoinReply__Output } from "../../../proto/gen/gpumesh/v1/JoinReply.ts";
import { loadMesh } from "../../../proto/load.ts";
import type { TestMesh } from "../../harness/test-mesh.ts";
import { Dialer } from "./dialer.ts";
import { LightPeers } from "./light-peers.ts";
import { SimulatedNode } from "./simulated-node.ts";

type Key = Awaited<ReturnType<typeof createKeyAndRequest>>;

/** The simulated nodes of a mesh. Each joins with the token, and has a certificate and connections of its own. */
export class Crowd {
  readonly nodes: SimulatedNode[] = [];
  readonly #dialer: Dialer;
  readonly #token: JoinToken;
  readonly #authorityPem: string;
  /** One key serves all, because making it costs the mesh nothing. */
  readonly #key: Key;
  #named = 0;

  private constructor(mesh: TestMesh, token: JoinToken, authorityPem: string, key: Key) {
    this.#dialer = new Dialer(new Map(mesh.daemons.map(({ name, address }) => [name, address])));
    this.#token = token;
    this.#authorityPem = authorityPem;
    this.#key = key;
  }

  static async of(mesh: TestMesh): Promise<Crowd> {
    const parsed = parseJoinToken(mesh.token);
    if (parsed.kind === "fault") throw new Error(parsed.message);
    const { token } = parsed;
    const authorityPem = await fetchAuthority(token.address, token.digest);
    return new Crowd(mesh, token, authorityPem, await createKeyAndRequest("played"));
  }

  /** Lets nodes join, so many at a time. Resolves when `count` of them have a lease. */
  async growTo(count: number, atOnce: number): Promise<void> {
    const work = async (): Promise<void> => {
      while (this.#named < count) await this.#join(`played-${(this.#named += 1)}`);
    };
    await Promise.all(Array.from({ length: atOnce }, work));
  }

  stopPacing(): void {
    this.#dialer.isPaced = false;
  }

  stop(): void {
    for (const node of this.nodes) node.stop();
  }

  async #join(name: string): Promise<void> {
    const { meshId, certificate, directory } = await this.#ask(name);
    if (directory === null) throw new Error(`${name} was told nothing of the mesh`);
    const real = membersOf(directory).filter((member) => this.#dialer.addresses.has(member.name));
    const secure = createSecureContext({
      ca: this.#authorityPem,
      cert: certificate,
      key: this.#key.privateKeyPem,
      // Daemons agree on this group. A spare key share for another one may cost as much as the rest of the handshake.
      ecdhCurve: "X25519MLKEM768",
    });
    // It lists only the real daemons, but the node must behave as in a mesh of this size.
    const size = (): number => real.length + this.nodes.length;
    const known = Object.assign(new Directory(meshId, real, witnessesOf(directory)), { size });
    const node = new SimulatedNode(name, known, new LightPeers(this.#dialer, secure, new DialPolicy(known)));
    this.nodes.push(node);
    await node.leased;
  }

  #ask(name: string): Promise<JoinReply__Output> {
    const { address, id: tokenId, secret: tokenSecret } = this.#token;
    const channelOverride = openJoiningChannel(address, this.#authorityPem);
    const client = new (loadMesh().Join)(address, unusedCredentials, { channelOverride });
    const request = {
      requestId: randomUUID(),
      tokenId,
      tokenSecret,
      name,
      certificateRequest: this.#key.requestPem,
    };
    return askMesh(address, client, "join", request);
  }
}

import { connect as connectHttp2 } from "node:http2";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { certificatesIn, isIssuedBy } from "../runtime/certificate-chain.ts";

const TIMEOUT_MS = 3_000;

/** Clocks that differ by less need no word: certificates are valid from an hour before they are issued. */
const DIFFERENCE_MS_MAX = 300_000;

/**
 * The wall clock of the daemon at this address, to the second. Null if no daemon of this mesh answers. Works while
 * certificates seem to have ended, because one of the two clocks is wrong.
 *
 * The time is in the header `date`, which Node's HTTP/2 server adds to every answer.
 */
export async function clockOf(
  { host, port }: { readonly host: string; readonly port: number },
  authorityPem: string,
): Promise<Date | null> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const socket = connectTls({
    host,
    port,
    // The endpoint for callers without a certificate.
    servername: "join.gpumesh",
    ALPNProtocols: ["h2"],
    minVersion: "TLSv1.3",
    // OpenSSL would check the times too. Whose certificate it is, is checked below.
    rejectUnauthorized: false,
  });
  try {
    return await new Promise<Date | null>((resolve, reject) => {
      signal.addEventListener("abort", () => reject(new Error("no answer")), { once: true });
      socket.once("error", reject);
      socket.once("close", () => resolve(null));
      socket.once("secureConnect", () => {
        if (!isOfMesh(socket, authorityPem)) return resolve(null);
        const session = connectHttp2("https://daemon.gpumesh", { createConnection: () => socket });
        session.once("error", reject);
        const request = session.request({ ":method": "GET", ":path": "/" });
        request.once("error", reject);
        request.once("response", ({ date }) => resolve(typeof date === "string" ? new Date(date) : null));
        request.end();
      });
    });
  } catch {
    return null;
  } finally {
    socket.on("error", () => undefined).destroy();
  }
}

/** The warning about two clocks that differ; null if they do not. */
export function clockAdvice(now: Date, theirs: Date, whose: string): string | null {
  if (Math.abs(now.getTime() - theirs.getTime()) < DIFFERENCE_MS_MAX) return null;
  return (
    `this machine's clock shows ${now.toISOString()}, and that of ${whose} ${theirs.toISOString()}. ` +
    "Set the wrong one, for example with: sudo timedatectl set-ntp true"
  );
}

function isOfMesh(socket: TLSSocket, authorityPem: string): boolean {
  const certificate = socket.getPeerX509Certificate();
  return certificate !== undefined && isIssuedBy(certificate, certificatesIn(authorityPem));
}

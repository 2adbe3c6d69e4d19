import type { NodeCertificateHandlers } from "../../proto/gen/gpumesh/v1/NodeCertificate.ts";
import { callErrorOf } from "../mesh/call-error.ts";
import type { OwnCertificate } from "./own-certificate.ts";

/** Lets the leader replace this daemon's certificate during a rotation of the CA key. */
export function nodeCertificateService(
  own: OwnCertificate,
  onRetired: (keptHolders: ReadonlySet<string>) => void,
): NodeCertificateHandlers {
  return {
    Show: (_call, callback) => callback(null, { certificate: own.credentials.certificatePem }),
    Install: ({ request }, callback) => {
      const install = async (): Promise<void> => {
        await own.install(request);
        if (request.keptHolders.length > 0) onRetired(new Set(request.keptHolders));
      };
      install().then(
        () => callback(null, {}),
        (error: unknown) => callback(callErrorOf(error)),
      );
    },
  };
}

import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createSecureContext, type SecureContext } from "node:tls";
import { errorMessage } from "../../runtime/errors.ts";

/** The files of a certificate with its chain, and of its key, in PEM. They may be one file. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

/** A certificate that the operator has from elsewhere. The port shows it to callers who ask for one of its names. */
export interface OperatorCertificate {
  readonly context: SecureContext;
  readonly isFor: (serverName: string) => boolean;
}

/** Rejects with a message that names the files and what is wrong with them. */
export async function readOperatorCertificate(files: CertificateFiles): Promise<OperatorCertificate> {
  try {
    const [cert, key] = await Promise.all([readFile(files.cert), readFile(files.key)]);
    const context = createSecureContext({ cert, key, minVersion: "TLSv1.2" });
    const certificate = new X509Certificate(cert);
    return { context, isFor: (serverName) => certificate.checkHost(serverName) !== undefined };
  } catch (error) {
    const why = errorMessage(error);
    throw new Error(
      `${files.cert} and ${files.key} must be a certificate and its key in PEM format: ${why}`,
      {
        cause: error,
      },
    );
  }
}

/** Before the name of a call of the users' service, as gRPC has it too. */
export const CALLS_PATH = "/gpumesh.v1.Api/";

/** Where Prometheus reads the mesh's metrics. */
export const METRICS_PATH = "/metrics";

/** A request of the HTTPS port, as the leader answers it. */
export interface PortRequest {
  readonly method: string;
  /** Path and query, as sent. */
  readonly path: string;
  /** How the caller reached the mesh, such as `https://10.0.0.4:7481`. */
  readonly origin: string;
  /** Those of `HEADERS_PASSED` that the caller sent. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** The address of the caller. */
  readonly from: string;
}

export interface PortResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | AsyncIterable<Uint8Array>;
}

export const HEADERS_PASSED = ["authorization", "content-type", "range", "x-ms-client-request-id"] as const;

/** A response of one line of text. */
export function textResponse(status: number, line: string): PortResponse {
  const headers = { "content-type": "text/plain; charset=utf-8" };
  return { status, headers, body: Buffer.from(`${line}\n`) };
}

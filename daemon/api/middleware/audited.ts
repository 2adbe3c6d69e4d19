import type { Metadata, ServerUnaryCall, ServiceError } from "@grpc/grpc-js";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import type { TunnelInput__Output } from "../../../proto/gen/gpumesh/v1/TunnelInput.ts";
import { peerIdentity } from "../../mesh/tls/channels.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import { forwardedUser } from "./forward.ts";
import type { AuditTrail } from "../audit/audit-trail.ts";
import { noteCall, subjectOf } from "./audit-entry.ts";

type AuditedCall = Pick<ServerUnaryCall<unknown, unknown>, "getAuthContext" | "getPeer"> & {
  readonly metadata: Metadata;
  readonly request?: object;
  once(event: "error", listener: (error: unknown) => void): unknown;
  once(event: "data", listener: (message: TunnelInput__Output) => void): unknown;
};
type Done = (error: Partial<ServiceError> | null, reply?: object) => void;
type Handler = (call: AuditedCall, done?: Done) => void;

/** The same service, which notes what its callers do. Calls of other daemons were noted there. */
export function audited(trail: AuditTrail, handlers: ApiHandlers, now: () => number): ApiHandlers {
  const noting = { ...handlers };
  for (const [name, handle] of Object.entries(handlers) as unknown as [string, Handler][]) {
    const handler: Handler = (call, done) => {
      const identity = peerIdentity(call);
      if (forwardedUser(call.metadata) !== null || identity?.role === "daemon") return handle(call, done);
      const note = (subject: string, failure: unknown): void => {
        const error = failure === null ? null : callErrorOf(failure);
        const caller = { atMs: now(), user: identity?.name ?? "", from: call.getPeer() };
        noteCall(trail, { caller, call: name, subject, error });
      };
      if (done !== undefined)
        return handle(call, (error, reply) => {
          note(subjectOf(call.request ?? {}, reply), error);
          done(error, reply);
        });
      let subject = subjectOf(call.request ?? {});
      // A tunnel is noted when it is asked for, and again if it is refused.
      if (name === "Tunnel") call.once("data", ({ open }) => note((subject = subjectOf(open ?? {})), null));
      call.once("error", (error) => note(subject, error));
      // A backup is noted when it is asked for, because even a part of it may hold the key.
      if (name === "TakeBackup") note("requested", null);
      return handle(call);
    };
    noting[name] = handler as never;
  }
  return noting;
}

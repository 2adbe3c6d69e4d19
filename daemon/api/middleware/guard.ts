import { status } from "@grpc/grpc-js";
import type { ServerUnaryCall, UntypedServiceImplementation } from "@grpc/grpc-js";
import { peerIdentity } from "../../mesh/tls/channels.ts";
import { CallError } from "../../mesh/call-error.ts";

/** The part of a unary or streaming call that identifies its caller. */
export type IncomingCall = Pick<ServerUnaryCall<unknown, unknown>, "getAuthContext" | "metadata">;

type Handler = (
  call: IncomingCall & { emit(event: "error", error: CallError): boolean },
  done?: (error: CallError) => void,
) => void;

/** Runs `check` before every handler of the service. It refuses a call by throwing a CallError. */
export function guard<Service extends UntypedServiceImplementation>(
  service: Service,
  check: (call: IncomingCall, name: string) => void,
): Service {
  const guarded = Object.entries(service).map(([name, handle]): [string, Handler] => [
    name,
    (call, done) => {
      try {
        check(call, name);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        return done === undefined ? void call.emit("error", error) : done(error);
      }
      return (handle as unknown as Handler)(call, done);
    },
  ]);
  return { ...service, ...Object.fromEntries(guarded) };
}

/** Denies every call of the service to callers without a daemon's certificate. */
export function daemonsOnly<Service extends UntypedServiceImplementation>(service: Service): Service {
  return guard(service, callingDaemon);
}

/** The name of the daemon that makes the call. Throws a CallError for any other caller. */
export function callingDaemon(call: IncomingCall): string {
  const identity = peerIdentity(call);
  if (identity?.role !== "daemon") throw notADaemon();
  return identity.name;
}

export function notADaemon(): CallError {
  return new CallError(status.PERMISSION_DENIED, "only daemons of this mesh may make this call");
}

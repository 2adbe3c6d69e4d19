import { describeFault, type Fault } from "../../../model/fault.ts";

/** An error as Batch AI and all of Azure write it. */
export interface CloudErrorBody {
  readonly code: string;
  readonly message: string;
  readonly target?: string;
  readonly details?: readonly CloudErrorBody[];
}

/** A request that is refused. Its message is one line. */
export class RequestFault extends Error {
  override readonly name = "RequestFault";
  readonly status: number;
  readonly body: CloudErrorBody;

  constructor(
    status: number,
    code: string,
    message: string,
    more: Pick<CloudErrorBody, "target" | "details"> = {},
  ) {
    super(message);
    this.status = status;
    this.body = { code, message, ...more };
  }
}

/** A fault of a job or pool file as this API tells it. `place` is where that file stands in the body. */
export function detailOf(
  { path, found, allowed }: Partial<Fault>,
  place: string,
): Required<Omit<CloudErrorBody, "details">> {
  const target = path?.startsWith("properties") === true ? path : `${place}${path}`;
  const code = found === "nothing" ? "MissingRequiredProperty" : "InvalidPropertyValue";
  return {
    code,
    message: describeFault({ path: target, found: found ?? "", allowed: allowed ?? "" }),
    target,
  };
}

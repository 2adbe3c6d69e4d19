// TensorBoard's event files. Sources: record_writer.py, event.proto, summary.proto and tensor.proto in TensorBoard 2.20.
import protobuf from "protobufjs/light.js";
import type { MetricPoint } from "../../../model/metrics/metric.ts";

/** A record is a length of 8 bytes, a checksum, the event, and another checksum. */
const HEADER_BYTES = 12;
const FOOTER_BYTES = 4;
/** Larger records hold images or graphs, and are skipped unread. */
export const RECORD_BYTES_MAX = 262_144;

const repeated = (id: number, type: string) => ({ id, type, rule: "repeated" });
const EVENT = protobuf.Root.fromJSON({
  nested: {
    Event: { fields: { step: { id: 2, type: "int64" }, summary: { id: 5, type: "Summary" } } },
    Summary: { fields: { values: repeated(1, "Value") } },
    Value: {
      oneofs: { kind: { oneof: ["simple", "tensor"] } },
      fields: {
        tag: { id: 1, type: "string" },
        simple: { id: 2, type: "float" },
        tensor: { id: 8, type: "Tensor" },
      },
    },
    Tensor: {
      fields: {
        dtype: { id: 1, type: "int32" },
        content: { id: 4, type: "bytes" },
        floats: repeated(5, "float"),
        doubles: repeated(6, "double"),
      },
    },
  },
}).lookupType("Event");
const [DT_FLOAT, DT_DOUBLE] = [1, 2];

interface Event {
  readonly step?: number;
  readonly summary?: { readonly values?: readonly Value[] };
}

interface Value {
  readonly tag?: string;
  readonly simple?: number;
  readonly tensor?: {
    readonly dtype?: number;
    readonly content?: Buffer;
    readonly floats?: readonly number[];
    readonly doubles?: readonly number[];
  };
}

export interface Scalar extends MetricPoint {
  readonly tag: string;
}

/** The scalars in a piece that begins with a record, and the offset of the next record to read, which may be beyond it. */
export function readScalars(piece: Buffer): { readonly scalars: readonly Scalar[]; readonly next: number } {
  const events: Buffer[] = [];
  let next = 0;
  while (next + HEADER_BYTES <= piece.length) {
    const length = piece.readUInt32LE(next);
    const end = next + HEADER_BYTES + length + FOOTER_BYTES;
    // A network file system may show zeros where the writer's bytes have not arrived.
    if (length === 0) break;
    if (end <= piece.length) events.push(piece.subarray(next + HEADER_BYTES, end - FOOTER_BYTES));
    else if (end - next <= RECORD_BYTES_MAX) break;
    next = end;
  }
  return { scalars: events.flatMap(decodeScalars), next };
}

/** None for a damaged event. */
function decodeScalars(bytes: Buffer): readonly Scalar[] {
  try {
    const { step = 0, summary }: Event = EVENT.toObject(EVENT.decode(bytes), { longs: Number });
    return (summary?.values ?? []).flatMap((one) => {
      const value = scalarIn(one);
      return value === undefined || !one.tag ? [] : [{ tag: one.tag, step, value }];
    });
  } catch {
    return [];
  }
}

function scalarIn({
  simple,
  tensor: { dtype, content, floats = [], doubles = [] } = {},
}: Value): number | undefined {
  if (dtype === DT_FLOAT && content?.length === 4) return shorten(content.readFloatLE());
  if (dtype === DT_DOUBLE && content?.length === 8) return content.readDoubleLE();
  const values = simple === undefined ? [...floats.map(shorten), ...doubles] : [shorten(simple)];
  return values.length === 1 ? values[0] : undefined;
}

/** The decimal that was most likely written: 0.31, and not 0.3100000023841858. */
function shorten(float: number): number {
  return (
    [6, 7, 8, 9]
      .map((digits) => Number(float.toPrecision(digits)))
      .find((one) => Math.fround(one) === float) ?? float
  );
}

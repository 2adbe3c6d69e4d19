import protobuf from "protobufjs/light.js";
import { messageOf, READ_OPTIONS } from "./load.ts";

/** A document that is not the JSON form of a message. Its message is one line. */
export class JsonFault extends Error {
  override readonly name = "JsonFault";
}

/** Bytes are base64. */
const writeOptions = { longs: Number, enums: String, bytes: String, defaults: true } as const;
const largest: Readonly<Record<string, number>> = { int32: 2 ** 31 - 1, int64: Number.MAX_SAFE_INTEGER };

/**
 * Reads a message from JSON, as https://protobuf.dev/programming-guides/json describes it: null is as good as nothing,
 * `job_id` is `jobId`,
 * whole numbers may be texts, and bytes are base64. The message is as gRPC would hand it over. Throws a JsonFault for a
 * name or value that does not belong there.
 */
export function fromJson(message: string, json: unknown): object {
  const type = messageOf(message);
  return type.toObject(type.fromObject(readMessage(type, json, "")), READ_OPTIONS);
}

/** The other way round. Numbers of 64 bits stay numbers, which readers of that form take too. */
export function toJson(message: string, value: object): object {
  const type = messageOf(message);
  return type.toObject(type.fromObject(value), writeOptions);
}

function readMessage(type: protobuf.Type, json: unknown, place: string): object {
  const value: Record<string, unknown> = {};
  for (const [name, found] of entriesOf(json, place)) {
    const here = place === "" ? name : `${place}.${name}`;
    const key = name.replaceAll(/(?<!^)_([a-z])/g, (_, letter: string) => letter.toUpperCase());
    const field = Object.hasOwn(type.fields, key) ? type.fields[key] : undefined;
    if (field === undefined)
      throw new JsonFault(
        `${here.slice(0, 200)}: there is no such field; there are ${Object.keys(type.fields).join(", ") || "none"}`,
      );
    if (Object.hasOwn(value, key)) throw new JsonFault(`${here.slice(0, 200)}: this field is given twice`);
    if (found !== null) value[key] = readField(field, found, here);
  }
  return value;
}

function readField(field: protobuf.Field, json: unknown, place: string): unknown {
  if (field.map)
    return Object.fromEntries(
      entriesOf(json, place).map(([key, found]) => [key, readOne(field, found, `${place}.${key}`)]),
    );
  if (!field.repeated) return readOne(field, json, place);
  if (!Array.isArray(json)) throw wrong(place, json, "a list");
  return json.map((found: unknown, index) => readOne(field, found, `${place}[${index}]`));
}

function readOne({ type, resolvedType }: protobuf.Field, json: unknown, place: string): unknown {
  if (resolvedType instanceof protobuf.Type) return readMessage(resolvedType, json, place);
  if (resolvedType instanceof protobuf.Enum) {
    if (typeof json === "string" && Object.hasOwn(resolvedType.values, json)) return json;
    throw wrong(place, json, `one of ${Object.keys(resolvedType.values).join(", ")}`);
  }
  switch (type) {
    case "string":
      if (typeof json === "string") return json;
      throw wrong(place, json, "a text");
    case "bool":
      if (typeof json === "boolean") return json;
      throw wrong(place, json, "true or false");
    case "bytes":
      if (typeof json === "string" && /^[\w+/-]*={0,2}$/.test(json)) return Buffer.from(json, "base64");
      throw wrong(place, json, "a text in base64");
    case "double":
    case "float":
      if (typeof json === "number") return json;
      throw wrong(place, json, "a number");
    default:
      return readWhole(type, json, place);
  }
}

function readWhole(type: string, json: unknown, place: string): number {
  const most = largest[type] ?? 0;
  const number = typeof json === "string" && /^-?\d{1,20}$/.test(json) ? Number(json) : json;
  if (typeof number === "number" && Number.isInteger(number) && Math.abs(number) <= most) return number;
  throw wrong(place, json, `a whole number of at most ${most}`);
}

function entriesOf(json: unknown, place: string): readonly (readonly [string, unknown])[] {
  if (typeof json === "object" && json !== null && !Array.isArray(json)) return Object.entries(json);
  throw wrong(place || "the body", json, "an object");
}

function wrong(place: string, json: unknown, wanted: string): JsonFault {
  const found = (JSON.stringify(json) ?? "nothing").slice(0, 60);
  return new JsonFault(`${place.slice(0, 200)} is ${found}; it must be ${wanted}`);
}

import { Metadata } from "@grpc/grpc-js";

const KEY = "gpumesh-addresses-bin";

/** The header of a reply that tells a client where else it reaches the mesh. */
export function addressHeader(addresses: readonly string[]): Metadata {
  const header = new Metadata();
  header.set(KEY, Buffer.from(addresses.join(" ")));
  return header;
}

/** Empty if the reply names none. */
export function addressesIn(header: Metadata): readonly string[] {
  return header.get(KEY)[0]?.toString().match(/\S+/g) ?? [];
}

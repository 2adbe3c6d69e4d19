import { XMLParser, XMLValidator } from "fast-xml-parser";
import type { GpuElement, QueryDocument } from "./query-document.ts";
import { childOf, type Element, type Tree } from "./tree.ts";

/**
 * Reads the output of `nvidia-smi -q -x`. Each GPU is parsed on its own, so if one is cut off or not well-formed, only
 * that one has a flaw. If there are several documents, as in loop mode, the last complete one counts. Null if there is
 * neither the root element nor a GPU.
 */
export function readXmlDocument(text: string): QueryDocument | null {
  const escaped = escapeText(text);
  const close = escaped.lastIndexOf(ROOT_CLOSE);
  const open = close === -1 ? escaped.indexOf(ROOT_OPEN) : escaped.lastIndexOf(ROOT_OPEN, close);
  const start = Math.max(0, open);
  const end = close < start ? escaped.length : close;
  const [head = "", ...gpus] = escaped.slice(start, end).split(/(?=<gpu[\s>])/);
  if (open === -1 && gpus.length === 0) return null;

  const before = escaped.slice(0, start).split(ROOT_CLOSE).at(-1) ?? "";
  const after = escaped.slice(end + ROOT_CLOSE.length).split(/<(?:\?xml|!DOCTYPE|nvidia_smi_log)/)[0] ?? "";
  return {
    head: parse(head) ?? "",
    gpus: gpus.map(gpuElementOf),
    isWhole: close >= start,
    remarks: `${before.replace(/<[?!][^<>]*>/g, "")}\n${after}`,
  };
}

const ROOT_OPEN = "<nvidia_smi_log";
const ROOT_CLOSE = "</nvidia_smi_log>";
const GPU_CLOSE = "</gpu>";

function gpuElementOf(piece: string): GpuElement {
  const end = piece.lastIndexOf(GPU_CLOSE);
  if (end === -1) return { element: elementOf(wholeValues(piece)), flaw: "is cut off" };
  const whole = piece.slice(0, end + GPU_CLOSE.length);
  const validity = XMLValidator.validate(whole);
  const flaw = validity === true ? null : `is not well-formed: ${validity.err.msg}`;
  return { element: elementOf(whole), flaw };
}

/** Removes the value at the cut, because half a value could look like a complete one. */
function wholeValues(piece: string): string {
  return /^[^]*<\/[^<>]*>/.exec(piece)?.[0] ?? piece.slice(0, piece.indexOf(">") + 1);
}

function elementOf(piece: string): Tree {
  const id = /^<gpu\s+id="([^"<]*)"/.exec(piece)?.[1];
  return parse(piece) ?? (id === undefined ? "" : { "@_id": id });
}

const parser = new XMLParser({ ignoreAttributes: false, parseTagValue: false });

/**
 * The element at the start of `xml`. Tags that are still open at the end count as closed. Null if there is no element.
 */
function parse(xml: string): Tree | null {
  try {
    const document: unknown = parser.parse(xml);
    if (!isParsedElement(document)) return null;
    const [name = ""] = Object.keys(document);
    return childOf(document, name);
  } catch {
    return null;
  }
}

/**
 * Escapes `&`, and mark-up inside process names. Users choose these names, so a name such as `</gpu>` must neither
 * break the inventory nor add a GPU to it. nvidia-smi writes each name on a line of its own.
 */
function escapeText(text: string): string {
  return text
    .replace(/&(?!(?:amp|lt|gt|quot|apos|#\d{1,7}|#x[\dA-Fa-f]{1,6});)/g, "&amp;")
    .replace(
      /^([\t ]*<process_name>)(.*)(<\/process_name>[\t ]*)$/gm,
      (_line, open: string, name: string, close: string) => open + name.replaceAll("<", "&lt;") + close,
    );
}

/** With `parseTagValue` off, the parser makes only strings, objects and arrays of these. That is exactly `Tree`. */
function isParsedElement(value: unknown): value is Element {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

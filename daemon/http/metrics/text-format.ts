/** One sample with its labels. */
export interface Series {
  /** A label with an empty value counts as absent. */
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** All series of one name. */
export interface Metric {
  readonly name: string;
  readonly type: "gauge" | "counter";
  readonly help: string;
  readonly series: readonly Series[];
}

export const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** The text that Prometheus reads (https://prometheus.io/docs/instrumenting/exposition_formats/). */
export function exposition(metrics: readonly Metric[]): string {
  return metrics.map(written).join("");
}

function written({ name, type, help, series }: Metric): string {
  const lines = series.map(({ labels, value }) => `${name}${labelled(labels)} ${numberOf(value)}\n`);
  return `# HELP ${name} ${escaped(help)}\n# TYPE ${name} ${type}\n${lines.join("")}`;
}

function labelled(labels: Series["labels"]): string {
  const pairs = Object.entries(labels).filter(([, value]) => value !== "");
  if (pairs.length === 0) return "";
  return `{${pairs.map(([name, value]) => `${name}="${escaped(value).replaceAll('"', '\\"')}"`).join(",")}}`;
}

function escaped(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}

/** As Go reads it. */
function numberOf(value: number): string {
  return Number.isFinite(value) ? String(value) : Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
}

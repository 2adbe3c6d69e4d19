/** A word that the project does not use, because the field has its own. */
export interface RetiredWord {
  /** A regular expression for whole words in lower case. Names are split first: `keptPlace` reads "kept place". */
  readonly words: string;
  readonly use: string;
}

export const RETIRED_WORDS: readonly RetiredWord[] = [
  { words: "rooms?", use: "layer, retention, reservation, preempt, space or capacity" },
  { words: "kept (places?|parts?)", use: "reservation" },
  { words: "(gives?|gave|given|giving) way", use: "is preempted" },
  { words: "saved steps?", use: "checkpoint" },
  { words: "time to save", use: "grace period" },
  { words: "figures?", use: "metric" },
  { words: "people|persons?", use: "user" },
  { words: "present folder", use: "working directory" },
  { words: "processor time", use: "CPU time" },
  { words: "played nodes?", use: "simulated node" },
  { words: "array members?|members? of (an|the|its) array", use: "array task" },
  { words: "stands? back", use: "fair-share penalty" },
  { words: "doors?", use: "endpoint" },
  { words: "peer lines?", use: "connection" },
  { words: "queue lines?", use: "job class" },
  { words: "telling", use: "notifier or notification" },
  { words: "acquaintances?", use: "peer discovery" },
  { words: "suppositions?", use: "what-if" },
  { words: "news", use: "delta or watch" },
  { words: "stakes?", use: "preemption cost" },
  { words: "vacanc(y|ies)", use: "free capacity" },
  { words: "departures", use: "pending releases" },
  { words: "allowances?", use: "quota headroom" },
  { words: "patience", use: "starvation limit, ageing factor or timeout" },
  { words: "outlooks?|foresee", use: "scaling plan" },
  { words: "prospects?", use: "forecast input" },
  { words: "rests until|resting", use: "back-off" },
  { words: "stillness", use: "idle detector" },
  { words: "attended", use: "exec session" },
  { words: "carriers?", use: "tagged process" },
  { words: "barred", use: "revoked" },
  { words: "founding|founders?", use: "bootstrap" },
  { words: "within reach", use: "authorized" },
  { words: "judg(e[sd]?|ing)", use: "validate, admit, check or decide" },
  { words: "http questions?", use: "request" },
  { words: "front desk", use: "request limiter" },
  { words: "tired", use: "spot fallback" },
  { words: "lasting", use: "durable, permanent or slow" },
  { words: "newcomers?", use: "new job or new node" },
];

/** Names and texts that released versions depend on. Compound names of the wire and the client need no entry. */
export const FROZEN: readonly RegExp[] = [
  // Fields of records, commands and messages, where they are read, set, declared or quoted.
  /(?<=[\w)\]?!]\.)(room|person|people|founder|figure)\b/,
  /(?<=(^ *|[{,] |readonly ))(room|person|people|founder|figure)(?=\??:|\()/,
  /["`](room|person|people|founder|figure|barred|Person|Acquaintance)["`]/,
  /\b(person|people) = \d+;/,
  /Person(?= person = )|async people\(/,

  // The DNS name in users' certificates.
  /\.person\\?\.gpumesh/,

  // Raft commands and records.
  /\b(makeRoom|roomFreeAt|gaveWay)\b/,
  /an earlier alternative has room for it/,

  // Files of the data folder.
  /founding\.json/,
  /"job-room"|(reserve|\$1)\/room/,

  // A pipe that the gpumesh-rsh of running jobs makes.
  /(?<=base\}?)\.news\b|["`]news["`]/,

  // Citations of papers, and Linux's word for the state of a link.
  /[Ff]igure \d|have no carrier/,

  // The output of training scripts, where a step is an optimizer step.
  /(?<=["`])saved step[ -]/,

  // Messages and services whose name is one word.
  /(?<=message |repeated |service |v1[./]|[\w)]\.|type \{ | as )(Person|Acquaintance)\b/,
];

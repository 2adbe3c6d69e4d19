/**
 * Whether a variable's name says that its value is a credential. The last word of a name says what its value is:
 * `HF_TOKEN` is a token, while `TOKEN_FILE` is a file and `MAX_TOKENS` a number.
 *
 * @param value tells a key from `MODEL_KEY=llama-3-8b`; without it, such a name counts
 */
export function looksLikeCredential(name: string, value?: string): boolean {
  const mayBeKey = value === undefined || new TextEncoder().encode(value).length >= KEY_BYTES_MIN;
  const words = name
    .replace(/([a-z])([A-Z])/g, "$1_$2")
    .toUpperCase()
    .split(/[^A-Z]+/)
    .filter((word) => word !== "");
  // Google's libraries take it for the path of a file.
  if (name === "GOOGLE_APPLICATION_CREDENTIALS" || NOT_FIRST.has(words[0] ?? "")) return false;
  return words.some((word, index) => {
    const before = words[index - 1] ?? "";
    const isCredential =
      CREDENTIAL.test(word) ||
      PAIR.test(`${before}_${word}`) ||
      (word === "KEY" && mayBeKey && !NOT_BEFORE_KEY.has(before));
    if (!isCredential || (word === "TOKEN" && NOT_BEFORE_TOKEN.has(before))) return false;
    return words.slice(index + 1).every((after) => QUALIFIERS.has(after));
  });
}

const KEY_BYTES_MIN = 16;

const CREDENTIAL =
  /^(?:TOKEN|SECRET|[A-Z]*PASSWORD|PASSWD|PASSPHRASE|PAT|SAS|CREDENTIALS?|(?:API|ACCESS|SECRET|AUTH)(?:KEY|TOKEN))$/;

/** Words that mean a credential only after certain others: `FORWARD_PASS` is none. */
const PAIR =
  /^(?:(?:DB|DATABASE|[A-Z]*SQL|PG|POSTGRES|MONGO|REDIS|SMTP|E?MAIL|S?FTP|SSH|PROXY|REGISTRY|ADMIN|ROOT|USER)_PASS|(?:API|ACCESS|SECRET)_KEY|CONN(?:ECTION)?_STR(?:ING)?)$/;

const wordSet = (words: string): ReadonlySet<string> => new Set(words.split(" "));

/** A sweep's parameters, and switches such as `USE_AUTH_TOKEN`. */
const NOT_FIRST = wordSet("PARAM USE NO IS HAS ENABLE DISABLE SKIP MAX MIN NUM");
/** The tokens of a language model, and switches such as `HF_HUB_DISABLE_IMPLICIT_TOKEN`. */
const NOT_BEFORE_TOKEN = wordSet(
  "BOS EOS PAD UNK SEP CLS MASK STOP START END SPECIAL IMAGE PER NEXT FIRST LAST IMPLICIT",
);
/** Keys that select something, and keys that are no secret. */
const NOT_BEFORE_KEY = wordSet(
  "SORT CACHE PRIMARY PARTITION GROUP INDEX INPUT OUTPUT TEXT LABEL DATA METRIC OBJECT PROMPT PUBLIC",
);
/** Words that may follow, as in `HF_TOKEN_WRITE` and `SECRET_KEY_BASE`. */
const QUALIFIERS = wordSet("READ WRITE PROD DEV TEST OLD NEW BASE B JSON VALUE");

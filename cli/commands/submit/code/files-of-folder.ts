import { isUtf8 } from "node:buffer";
import {
  existsSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  statSync,
  type Dirent,
  type Stats,
} from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { ListedFile } from "../../../../transfer/listed-file.ts";
import { describeTooMany, TREE_FILES_MAX } from "../../../../transfer/manifest.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import { isCredential, isHiddenInHome, mayBeSecret } from "./credentials.ts";
import { composedName, FETCHED_MARK, PROBE_PREFIX } from "./file-names.ts";
import type { IgnoreFile } from "./ignore-file.ts";
import { mayHoldInputs } from "./ignored-folders.ts";
import {
  enter,
  excludesAllIn,
  findExclusion,
  IGNORE_FILE,
  mustSearch,
  rulesForCode,
  rulesForData,
  rulesForProjectData,
  toPattern,
  type Rules,
} from "./ignore-rules.ts";

const FILES_PER_REPORT = 100;

/** A file, a link or an empty folder of an upload. */
export interface FolderFile {
  readonly type: "file" | "symlink" | "directory";
  /** Relative to the folder. */
  readonly path: string;
  readonly size: number;
  readonly mode: number;
  /** Where a link leads, relative to its own folder. */
  readonly target?: string;
}

export interface ListOptions {
  readonly isDataSet?: boolean;
  /** The data set is a folder of a project, whose rules count too. */
  readonly isInProject?: boolean;
  /** Replaces a link whose target is not in the upload with that target. */
  readonly followLinks?: boolean;
  /** Existing paths that the command names. Each one that the copy will lack gets a warning. */
  readonly named?: readonly string[];
  /** A resolved absolute path that is left out. */
  readonly except?: string | undefined;
  /** Files that are left out, relative to the folder. */
  readonly without?: ReadonlySet<string> | undefined;
  /** Resolved paths of files with secrets. They are left out, as are links to them. */
  readonly envFiles?: readonly string[] | undefined;
  /** Folders that are left out, but that the job has all the same. Relative to the folder. */
  readonly dataFolders?: readonly string[];
  /** The listing stops once it has more than this. */
  readonly bytesMax?: number;
  /** The listing throws once it has more files, or more folders. By default the limit of a tree. */
  readonly filesMax?: number;
  readonly onProgress?: (files: number) => void;
}

export interface Listing {
  /** Always in the same order. */
  readonly files: readonly FolderFile[];
  readonly bytes: number;
  readonly warnings: ReadonlySet<string>;
  /** Folders that git's rules leave out or empty, that a job might miss, and that no warning names. */
  readonly ignoredFolders?: readonly string[];
  /** The effect of git's rules. Paths are relative to the folder. */
  readonly git?: {
    /** The entries that they leave out, each with all below it. */
    readonly ignored: readonly string[];
    /** Whether `.gpumeshignore` decides about an entry in their place. */
    readonly isOverruled: (path: string) => boolean;
  };
}

/**
 * Lists everything on the disk below the folder that the ignore rules leave in.
 *
 * @throws CliError for an entry that cannot be uploaded
 */
export function filesOfFolder(folder: string, options: ListOptions = {}): Listing {
  try {
    return new FolderWalk(folder, options).list();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw new CliError(`the files of ${folder} cannot be listed: ${error.message}`, EXIT.failed);
  }
}

/** A listing of the file's folder with nothing else in it. No ignore rule counts, and a link is followed. */
export function listOneFile(file: string): Listing {
  const real = realpathSync.native(file);
  if (isCredential(real) || isCredential(dirname(real)))
    throw new CliError(
      `${file} is among the keys of ssh or gpumesh; to give a job a key, use --secret`,
      EXIT.usage,
    );
  const { size, mode } = statSync(file);
  return { files: [{ type: "file", path: basename(file), size, mode }], bytes: size, warnings: new Set() };
}

/** Why an upload of the folder lacks this existing file, as words that follow "which"; null if it has it. */
export function whyLeftOut(folder: string, path: string): string | null {
  return new FolderWalk(folder, {}).whyUnreachable(path);
}

/** Paths are absolute, and those of folders end with a slash. */
class FolderWalk {
  readonly #root: string;
  readonly #options: ListOptions;
  readonly #rules = new Map<string, Rules>();
  readonly #files: FolderFile[] = [];
  readonly #warnings = new Set<string>();
  readonly #counts = { files: 0, folders: 0 };
  readonly #ignoreFiles = new Set<IgnoreFile>();
  readonly #ignoredFolders: string[] = [];
  readonly #ignoredByGit: string[] = [];
  #bytes = 0;

  constructor(folder: string, options: ListOptions) {
    const root = join(realpathSync.native(folder), "/");
    this.#root = root;
    this.#options = options;
    if (options.isInProject === true) this.#rules.set(root, rulesForProjectData(folder, root));
    else this.#rules.set(root, options.isDataSet === true ? rulesForData(root) : rulesForCode(root));
  }

  list(): Listing {
    this.#visitFolder(this.#root);
    const { inherited } = this.#rulesIn(this.#root);
    if (inherited !== null && this.#files.length === 0)
      this.#warnings.add(`the copy is empty: the rule ${inherited.rule} excludes the whole folder`);
    for (const file of this.#ignoreFiles) for (const warning of file.warnings()) this.#warnings.add(warning);
    for (const word of this.#options.named ?? []) {
      const why = this.whyUnreachable(word);
      if (why !== null) this.#warnings.add(`the command names ${word}, which ${why}`);
    }
    for (const name of this.#options.dataFolders ?? []) this.#warnIfAlsoCode(name);
    return {
      files: this.#files,
      bytes: this.#bytes,
      warnings: this.#warnings,
      ignoredFolders: this.#ignoredFolders,
      git: { ignored: this.#ignoredByGit, isOverruled: (path) => this.#isGitOverruled(this.#root + path) },
    };
  }

  #isGitOverruled(path: string): boolean {
    const rules = this.#rulesIn(join(dirname(path), "/"));
    const entry = lstatSync(path).isDirectory() ? `${path}/` : path;
    const exclusion = findExclusion(rules, entry);
    return exclusion ? !exclusion.byGit : findExclusion({ ...rules, ownFiles: [] }, entry) !== null;
  }

  #visitFolder(folder: string): void {
    const rules = this.#rulesIn(folder);
    for (const file of rules.ownFiles) this.#ignoreFiles.add(file);
    const before = this.#files.length;
    const entries = this.#readFolder(folder);
    if (entries.length === 0 && rules.checkout?.submodules.has(folder) === true)
      this.#warnings.add(
        `the submodule ${this.#shown(folder)} is empty; to fetch it: git submodule update --init --recursive`,
      );
    const shownFolder = folder.slice(this.#root.length);
    const invalidNames = findInvalidNames(folder, entries);
    const ignored: Dirent[] = [];
    for (const entry of entries) {
      if (this.#bytes > (this.#options.bytesMax ?? Infinity)) return;
      const name = composedName(entry.name);
      const path = folder + name;
      if (name === ".git" || name === ".DS_Store" || path === this.#options.except) continue;
      if (name.startsWith(PROBE_PREFIX)) continue;
      // A sum of strings would keep its two halves in memory.
      const shown = [shownFolder, name].join("");
      if (this.#options.without?.has(shown) === true || this.#isData(path)) continue;
      if (this.#isIgnored(rules, entry.isDirectory() ? `${path}/` : path)) {
        ignored.push(entry);
        continue;
      }
      if (entry.isDirectory() && this.#isFetched(path)) continue;
      if (mayBeSecret(name) && this.#isSecret(path)) continue;
      if (this.#options.envFiles?.includes(entry.isSymbolicLink() ? resolveLinks(path) : path) === true)
        continue;
      if (invalidNames.has(entry.name))
        throw new CliError(
          `the name of ${this.#shown(path)} is not valid UTF-8: rename the file`,
          EXIT.failed,
        );
      const found = lstatSync(path, { throwIfNoEntry: false });
      if (found !== undefined) this.#visit(path, found, rules, shown);
    }
    if (ignored.length > 0 && rules.usesGit) this.#recordIgnored(folder, ignored, this.#files.slice(before));
    if (folder === this.#root) return;
    this.#count("folders");
    // A data set may have a folder for each file.
    if (this.#options.isDataSet === true) this.#rules.delete(folder);
    if (this.#files.length === before && rules.inherited === null)
      this.#files.push({ type: "directory", path: this.#shown(folder), size: 0, mode: 0o755 });
  }

  /** Records the folder if only hidden files such as `.gitkeep` are sent of it, and otherwise its ignored subfolders. */
  #recordIgnored(folder: string, ignored: readonly Dirent[], sent: readonly FolderFile[]): void {
    const isByGit = (entry: Dirent): boolean =>
      findExclusion(
        this.#rulesIn(folder),
        folder + composedName(entry.name) + (entry.isDirectory() ? "/" : ""),
      )?.byGit === true;
    const isEmptied =
      folder !== this.#root &&
      sent.every(({ type, path }) => type === "directory" || basename(path).startsWith("."));
    const byGit = ignored.filter(isByGit);
    const shown = folder.slice(this.#root.length);
    for (const { name } of byGit) this.#ignoredByGit.push(shown + composedName(name));
    const subfolders = byGit.filter((entry) => !entry.isFile());
    const paths = isEmptied && byGit.length > 0 ? [folder] : subfolders.map(({ name }) => folder + name);
    for (const path of paths)
      if (!/(?:^|\/)\./.test(this.#shown(path)) && !this.#isNamed(path) && mayHoldInputs(path))
        this.#ignoredFolders.push(this.#shown(path));
  }

  #add(file: FolderFile): void {
    this.#files.push(file);
    this.#bytes += file.size;
    this.#count("files");
  }

  #count(kind: "files" | "folders"): void {
    const { filesMax = TREE_FILES_MAX, onProgress } = this.#options;
    const count = ++this.#counts[kind];
    if (count > filesMax) throw new CliError(describeTooMany(this.#root, kind, filesMax), EXIT.failed);
    if (count % FILES_PER_REPORT === 0) onProgress?.(this.#counts.files);
  }

  #readFolder(folder: string): readonly Dirent[] {
    try {
      const entries = readdirSync(folder, { withFileTypes: true });
      return entries.toSorted((one, other) => (one.name < other.name ? -1 : 1));
    } catch (error) {
      if (excludesAllIn(this.#rulesIn(folder), folder) && !this.#isNamed(folder)) return [];
      throw this.#refusal(folder, `cannot be read (${(error as Error).message})`);
    }
  }

  #visit(path: string, found: Stats, rules: Rules, shown = this.#shown(path)): void {
    if (found.isDirectory()) this.#visitFolder(`${path}/`);
    else if (found.isSymbolicLink()) this.#visitLink(path, rules);
    else if (found.isFile()) this.#add(new ListedFile(shown, found));
    // Git skips sockets and pipes.
    else if (rules.checkout === null) throw this.#refusal(path, "is neither a file nor a folder");
  }

  #visitLink(path: string, rules: Rules): void {
    const text = readlinkSync(path);
    const real = resolveLinks(isAbsolute(text) ? text : `${dirname(path)}/${text}`);
    const exists = existsSync(path);
    const follows = exists && this.#options.followLinks === true;
    if (contains(this.#root, real)) {
      const why = exists ? this.#whyExcluded(real) : null;
      if (why === null || !follows) {
        if (why !== null) this.#warnings.add(`${this.#shown(path)} leads to ${text}, which ${why}`);
        const target = relative(dirname(path), real) || ".";
        this.#add({ type: "symlink", path: this.#shown(path), size: 0, mode: 0o777, target });
        return;
      }
    }
    if (!exists)
      throw this.#refusal(path, `is a link to ${text}, which is outside the folder and does not exist`);
    if (!follows)
      throw this.#refusal(
        path,
        `is a link to ${text}, outside the folder`,
        "give --follow-links to copy its target, or ",
      );
    const found = statSync(path);
    if (found.isDirectory()) {
      if (this.#isIgnored(rules, `${path}/`)) return;
      for (let above = dirname(path); above !== "/"; above = dirname(above))
        if (contains(real, resolveLinks(above)))
          throw this.#refusal(path, `is a link to ${text}, which contains the link itself`);
    }
    this.#visit(path, found, rules);
  }

  #isIgnored(rules: Rules, path: string): boolean {
    const exclusion = findExclusion(rules, path);
    if (exclusion === null || (path.endsWith("/") && mustSearch(rules, path))) return false;
    if (this.#options.isInProject === true)
      this.#warnings.add(`the rule ${exclusion.rule} leaves files out of the data`);
    return true;
  }

  #warnIfAlsoCode(dataFolder: string): void {
    const target = this.#shown(resolveLinks(this.#root + dataFolder));
    if (this.#files.some(({ path }) => path.startsWith(`${target}/`)))
      this.#warnings.add(
        `${dataFolder} is a link to ${target}, whose files are sent as code too; to leave them out, add the line /${target}/ to ${IGNORE_FILE}`,
      );
    else if (this.#files.some(({ type, path }) => type === "file" && path === target))
      this.#warnings.add(
        `${dataFolder} is a link to ${target}, which is sent as code too; to leave it out, add the line /${target} to ${IGNORE_FILE}`,
      );
  }

  /** The results of an earlier job are no code, unless the command names them. */
  #isFetched(folder: string): boolean {
    return !this.#options.isDataSet && existsSync(join(folder, FETCHED_MARK)) && !this.#isNamed(folder);
  }

  #isSecret(path: string): boolean {
    if (isHiddenInHome(path) && !this.#isNamed(path))
      this.#warnings.add(
        "the hidden files of your home folder are left out, except those that the command names",
      );
    else if (isCredential(path))
      this.#warnings.add(
        "the keys of ssh and gpumesh in this folder are left out; to give a job a key, use --secret",
      );
    else return false;
    return true;
  }

  #isData(path: string): boolean {
    return (this.#options.dataFolders ?? []).some((folder) =>
      contains(this.#root + composedName(folder), path),
    );
  }

  #isNamed(path: string): boolean {
    return (this.#options.named ?? []).some((word) => contains(path, resolve(this.#root, word)));
  }

  whyUnreachable(word: string): string | null {
    if (isAbsolute(word))
      return `is a path on this machine; in the uploaded copy, the path is ${this.#shown(resolveLinks(word))}`;
    const path = resolve(this.#root, word);
    if (contains(this.#root, path)) return this.#whyExcluded(path);
    let common = this.#root;
    while (!contains(common, path)) common = dirname(common);
    return `is outside the uploaded folder; to include it, submit from ${common} and write ${relative(common, path) || "."}`;
  }

  #whyExcluded(path: string): string | null {
    if (contains(path, this.#root) || this.#isData(path)) return null;
    for (let folder = path; !contains(folder, this.#root); folder = dirname(folder))
      if (this.#isFetched(join(folder, "/")))
        return `was fetched from a job; to include it, remove ${this.#shown(join(folder, FETCHED_MARK))}`;
    const rules = this.#rulesIn(join(dirname(path), "/"));
    const isFolder = lstatSync(path).isDirectory();
    if (isFolder && mustSearch(rules, `${path}/`)) return null;
    const exclusion = findExclusion(rules, isFolder ? `${path}/` : path);
    if (exclusion === null) return null;
    const pattern = `!${toPattern(this.#shown(path))}`;
    const remedy = exclusion.byGit
      ? `add the line ${pattern} to ${this.#root}${IGNORE_FILE}`
      : "change that rule";
    return `is excluded by the rule ${exclusion.rule}; to include it, ${remedy}`;
  }

  #rulesIn(folder: string): Rules {
    const rules = this.#rules.get(folder) ?? enter(this.#rulesIn(join(dirname(folder), "/")), folder);
    this.#rules.set(folder, rules);
    return rules;
  }

  #shown(path: string): string {
    return relative(this.#root, path) || ".";
  }

  #refusal(path: string, why: string, remedy = ""): CliError {
    // A venv has several such entries, and its copy would not work.
    for (let above = dirname(path); !contains(above, this.#root); above = dirname(above))
      if (this.#options.isDataSet !== true && existsSync(join(above, "pyvenv.cfg")))
        return new CliError(
          `${this.#shown(above)} is a venv, which cannot be uploaded as code: add the line /${this.#shown(above)}/ to ${this.#root}${IGNORE_FILE}. If the nodes lack its packages, also activate it and give --upload-env`,
          EXIT.failed,
        );
    const [cannot, otherwise] =
      this.#options.isDataSet === true
        ? ["cannot be in a data set", ""]
        : ["cannot be uploaded", ", or give --no-upload if the nodes have the folder"];
    return new CliError(
      `${this.#shown(path)} ${cannot}: it ${why}; ${remedy}put its name into ${IGNORE_FILE}${otherwise}`,
      EXIT.failed,
    );
  }
}

/** The names that are not UTF-8, as Node has decoded them. */
function findInvalidNames(folder: string, entries: readonly Dirent[]): ReadonlySet<string> {
  const mayHaveOne = entries.some(({ name }) => name.includes("\uFFFD"));
  const names = mayHaveOne ? readdirSync(folder, "buffer") : [];
  return new Set(names.filter((name) => !isUtf8(name)).map(String));
}

/** Resolves as much of the path as exists. Only the native call takes `link/..` as the kernel does. */
function resolveLinks(path: string): string {
  return existsSync(path) ? realpathSync.native(path) : join(resolveLinks(dirname(path)), basename(path));
}

function contains(folder: string, path: string): boolean {
  return `${path}/`.startsWith(join(folder, "/"));
}

/** Lists of folders that a job extends, as in `LD_LIBRARY_PATH=/x:$LD_LIBRARY_PATH`, and that its node may lack. */
export const SEARCH_PATHS: ReadonlySet<string> = new Set(
  `LD_LIBRARY_PATH LD_PRELOAD LIBRARY_PATH CPATH C_INCLUDE_PATH CPLUS_INCLUDE_PATH PYTHONPATH CLASSPATH
    PKG_CONFIG_PATH CMAKE_PREFIX_PATH MANPATH`.split(/\s+/),
);

/** The search path without the entry that stands for its earlier value, where it has none. */
export function dropOwnEntry(name: string, value: string): string {
  if (!SEARCH_PATHS.has(name)) return value;
  const entries = value.split(":").filter((entry) => entry !== `$${name}` && entry !== `\${${name}}`);
  return entries.join(":");
}

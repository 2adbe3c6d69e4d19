/** The text without what a search ignores: case, the kind and number of blanks, and how accents are encoded. */
export function foldText(text: string): string {
  return text.toUpperCase().normalize().replaceAll(/\s+/g, " ");
}

/** The searched text: the command as it is shown, and without the quotes of `shellWord`. Its end may be cut off. */
export function foldCommand(command: string): string {
  const shown = foldText(command);
  const unquoted = shown.replaceAll(/'([^']*)'?|\\(')/g, "$1$2");
  return `${shown}\n${unquoted}`;
}

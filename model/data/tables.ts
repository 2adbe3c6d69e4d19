/** Whether a file is named as a table: its rows add up, so no writer's version can stand for the others'. */
export function isTable(path: string): boolean {
  return /\.(?:csv|tsv|jsonl)$/i.test(path);
}

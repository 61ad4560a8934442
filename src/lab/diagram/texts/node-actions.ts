export const snapshot = 'Snapshot';

/** `name`: null if the node has none yet. */
export function thisNode(name: string | null): string {
  return `This node${name === null ? '' : `, ${name}`}`;
}

export const snapshot = 'Snapshot';

/** `name` is null if the node has no name yet. */
export function thisNode(name: string | null): string {
  return `This node${name === null ? '' : `, ${name}`}`;
}

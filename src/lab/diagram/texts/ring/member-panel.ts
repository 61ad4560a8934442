export function actOn(name: string): string {
  return `Actions for ${name}`;
}

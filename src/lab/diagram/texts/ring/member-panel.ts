export function actOn(name: string): string {
  return `Act on ${name}`;
}

/** `noise`: random letters, which hardly compress. `json`: rows of an app, which compress well. */
export type Content = 'noise' | 'json';

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const NAMES = ['Ada', 'Bo', 'Chen', 'Dana', 'Emre', 'Fatou', 'Goran', 'Hana'];

/** Returns an ASCII string of this length. */
export function valueOf(content: Content, bytes: number): string {
  return content === 'json' ? json(bytes) : noise(bytes);
}

function noise(bytes: number): string {
  return Array.from({ length: bytes }, () => LETTERS.charAt(below(LETTERS.length))).join('');
}

function json(bytes: number): string {
  let text = '[';
  for (let id = 1; text.length < bytes; id += 1) {
    const bookedAt = new Date(1.7e12 + below(1e10)).toISOString();
    const row = { id, name: NAMES[below(NAMES.length)], seat: below(500), paid: below(2) === 1, bookedAt };
    text += `${JSON.stringify({ ...row, code: noise(6) })},`;
  }
  return text.slice(0, bytes);
}

function below(limit: number): number {
  return Math.floor(Math.random() * limit);
}

import { PART_CHARS, type ControlMessage } from './messages.ts';

type Part = Extract<ControlMessage, { type: 'part' }>;

/** The longest control message. It limits what another page can make this one buffer. */
export const MAX_MESSAGE_CHARS = 4 * 1024 * 1024;

/**
 * Splits a message. Parts are small to let consensus traffic through: while a browser sends one message, it sends
 * nothing else over the connection. An oversized message would also close the data channel.
 */
export function* splitMessage(text: string): Generator<Part> {
  for (let start = 0; start < text.length; start += PART_CHARS) yield partOf(text, start, PART_CHARS);
}

export function partOf(text: string, start: number, maxChars: number): Part {
  const end = start + maxChars;
  return { type: 'part', text: text.slice(start, end), isLast: end >= text.length };
}

/** Joins the parts that arrive over one connection. */
export class PartJoiner {
  #text = '';
  #isTooLong = false;

  /**
   * Adds a part. Returns the whole message after the last part, and null before. Returns `too-long` if it was dropped.
   */
  add({ text, isLast }: Part): { readonly text: string } | 'too-long' | null {
    this.#isTooLong ||= this.#text.length + text.length > MAX_MESSAGE_CHARS;
    this.#text = this.#isTooLong ? '' : this.#text + text;
    if (!isLast) return null;
    const whole = this.#isTooLong ? 'too-long' : { text: this.#text };
    this.#text = '';
    this.#isTooLong = false;
    return whole;
  }
}

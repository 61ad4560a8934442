/** `counts`: how many of the shown events came before this one, may follow from it, or are independent of it. */
export function place(
  time: string,
  event: string,
  counts: { readonly past: number; readonly future: number; readonly concurrent: number },
): string {
  return `${time} · event ${event} · ${counts.past} of the events here came before it, ${counts.future} may follow from it, ${counts.concurrent} are independent of it`;
}

export function clock(events: readonly string[]): string {
  return `clock ${events.join(', ')}`;
}

export function entry(index: number, term: number): string {
  return `Entry ${index} of term ${term}:`;
}

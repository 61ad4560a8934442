/** `counts`: how many of the shown events happened before, after or concurrently with this one. */
export function place(
  time: string,
  event: string,
  counts: { readonly past: number; readonly future: number; readonly concurrent: number },
): string {
  return (
    `${time} · event ${event} · of the events shown, ${counts.past} happened before it, ${counts.future} ` +
    `after it and ${counts.concurrent} concurrently`
  );
}

export function clock(events: readonly string[]): string {
  return `vector clock ${events.join(', ')}`;
}

export function entry(index: number, term: number): string {
  return `Entry ${index} from term ${term}:`;
}

import { formatEvent } from '../../instruments/trace/events/event.ts';
import type { TraceFormat } from '../../instruments/trace/merging/formats.ts';
import type { TimelineFiles } from './home/home.ts';

/** A browser can hold and draw this many events without trouble. */
const MAX_EVENTS = 100_000;

/** Formats events as JSON Lines. All times, including send times, are corrected for the nodes' clock offsets. */
export const CORRECTED_EVENTS: TraceFormat = {
  head: '',
  line: (event, { time, sentAt }) =>
    formatEvent(event.kind === 'receive' ? { ...event, time, sentAt } : { ...event, time }),
};

/** A page with the space-time diagram of a merged trace and the report. It needs no other file and no network. */
export class TraceHtmlPage {
  #lines: string[] = [];
  #leftOut = 0;

  /** Adds a line from `CORRECTED_EVENTS`. */
  add(line: string): void {
    if (line === '') return;
    this.#lines.push(line);
    if (this.#lines.length < 2 * MAX_EVENTS) return;
    this.#shorten();
  }

  finish(report: string, { script, style }: TimelineFiles): string {
    this.#shorten();
    const leftOut =
      this.#leftOut === 0
        ? ''
        : `\nThis page shows the last ${this.#lines.length} of these events, and omits the first ${this.#leftOut}.`;
    return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
<title>tabraft: a merged trace</title>
<style>
${style}
</style>
</head>
<body>
<tabraft-trace-file></tabraft-trace-file>
<script type="application/json" id="report">${embedded(JSON.stringify(report + leftOut))}</script>
<script type="application/jsonl" id="trace">
${embedded(this.#lines.join('\n'))}
</script>
<script>
${script.replaceAll('</script', '<\\/script')}
</script>
</body>
</html>
`;
  }

  #shorten(): void {
    const surplus = Math.max(0, this.#lines.length - MAX_EVENTS);
    this.#leftOut += surplus;
    if (surplus > 0) this.#lines = this.#lines.slice(surplus);
  }
}

/** Escapes JSON so that it cannot close the element that contains it. */
function embedded(json: string): string {
  return json.replaceAll('<', '\\u003c');
}

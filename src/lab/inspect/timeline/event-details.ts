import { html, nothing } from 'lit';
import { describeTraceEvent, type NameOf } from '../../../instruments/trace/events/describe.ts';
import { countOf, runOf, type TraceEvent } from '../../../instruments/trace/events/event.ts';
import { storyOfResult } from '../../../instruments/trace/story/story.ts';
import type { TraceStory } from '../../../instruments/trace/story/telling.ts';
import { timeLabel } from '../../common/time-labels.ts';
import { wholeValue } from '../../common/whole-value.ts';
import '../logs/entry.ts';
import type { ReadEntry } from '../logs/entry.ts';
import { relationTo } from './rows.ts';
import * as text from '../../texts/timeline.ts';

/** Describes the selected event, its log entry and its causal relation to other events. */
export function eventDetails(
  chosen: TraceEvent,
  events: readonly TraceEvent[],
  nameOf: NameOf,
  read: ReadEntry | null,
): unknown {
  const counts = { past: 0, future: 0, concurrent: 0, self: 0 };
  for (const event of events) counts[relationTo(chosen, event)] += 1;
  const clock = Object.entries(chosen.clock).map(
    ([node, seq]) => `${nameOf(node as TraceEvent['node'])} ${runOf(seq)}:${countOf(seq)}`,
  );
  const story = storyOfResult(events, chosen, { nameOf, clock: (time) => timeLabel(time, 1) });
  const entry = chosen.kind === 'append' ? firstOf(chosen) : (story?.entry ?? null);
  return html`
    ${headOf(chosen, nameOf)}
    ${story === null ? nothing : html`<p class="small">${story.sentences.join(' ')}</p>`}
    ${
      entry === null
        ? nothing
        : html`<tabraft-event-entry
            .index=${entry.index}
            .term=${entry.term}
            .read=${read}
          ></tabraft-event-entry>`
    }
    <p class="small soft number">
      ${text.place(timeLabel(chosen.time, 0.001), `${runOf(chosen.seq)}:${countOf(chosen.seq)}`, counts)}
    </p>
    ${clock.length === 0 ? nothing : html`<p class="small soft mono">${text.clock(clock)}</p>`}
  `;
}

/** The event in words. The body of a module's message follows on its own. */
function headOf(event: TraceEvent, nameOf: NameOf): unknown {
  const all = 'facts' in event && event.message === 'custom' ? event.facts : undefined;
  const { body, length, ...facts } = all ?? {};
  const hasBody = 'facts' in event && typeof body === 'string';
  const words = describeTraceEvent(hasBody ? { ...event, facts } : event, nameOf);
  return html`<p><strong>${nameOf(event.node)}</strong> ${words}</p>
    ${wholeValue(hasBody ? body : null)}
    ${hasBody && typeof length === 'number' ? html`<p class="small soft">${text.cutBody(body.length, length)}</p>` : nothing}`;
}

function firstOf({ first, terms }: TraceEvent & { kind: 'append' }): TraceStory['entry'] {
  const [term] = terms;
  return term === undefined ? null : { index: first, term };
}

/** Finds the send event for a receive or proxy event. Returns null if it is not in `events`. */
export function causeOf(chosen: TraceEvent, events: readonly TraceEvent[]): TraceEvent | null {
  if (chosen.kind === 'proxy') return find(events, chosen.node, chosen.sent);
  if (chosen.kind !== 'receive' || chosen.sent === null) return null;
  return find(events, chosen.from, chosen.sent);
}

function find(events: readonly TraceEvent[], node: string, seq: number): TraceEvent | null {
  return events.findLast((event) => event.node === node && event.seq === seq) ?? null;
}

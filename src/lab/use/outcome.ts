import { html, nothing, type TemplateResult } from 'lit';
import type { Algorithm, WriteResult } from '../model/api.ts';
import { hasLog } from '../../harness/cluster/algorithms.ts';
import { ActionEvent } from '../common/action.ts';
import { algorithmOfOperation, type OperationRecord } from '../model/operation.ts';
import { formatMs } from '../texts/format.ts';
import { icon } from '../common/look/icons.ts';
import { label } from '../common/look/label.ts';
import { describeOperation, describeOutcome, describeTag } from '../texts/use.ts';
import { RevealEvent } from '../common/reveal.ts';
import * as text from '../texts/common.ts';

export const TONES = { ok: 'good', failed: 'bad', unknown: 'doubt' } as const;

/** Describes a successful write. The meaning of its `index` depends on the algorithm. */
const WRITES: Record<
  Algorithm,
  (written: Extract<WriteResult, { index: number }>, at: string | null) => string
> = {
  raft: (written) => describeOutcome(written),
  abd: ({ index }, at) => describeTag(index, at),
  custom: () => '',
};

/** Renders an operation's outcome, result and duration. */
export function outcomeView({ operation, result, at }: OperationRecord): TemplateResult {
  if (result === null) return html`<span class="mark soft">${icon('running')}${text.running}</span>`;
  const { outcome } = result.outcome;
  const detail =
    result.outcome.outcome === 'ok' && 'index' in result.outcome
      ? WRITES[algorithmOfOperation(operation)](result.outcome, at ?? null)
      : describeOutcome(result.outcome);
  return html`<strong class="mark ${TONES[outcome]}" title=${text.meanings[outcome]}
      >${icon(outcome)}${outcome}</strong
    >
    <span class="detail">${detail}</span>
    <span class="number soft">${formatMs(result.durationMs)}</span>`;
}

/** Explains an `unknown` outcome, or offers a button that does. It needs a log. */
export function whyView(record: OperationRecord): unknown {
  const { id, operation, result, story, isExplaining = false } = record;
  const isTold = hasLog(algorithmOfOperation(operation));
  if (result?.outcome.outcome !== 'unknown' || !isTold) return nothing;
  const ask = ({ currentTarget }: Event): void => {
    currentTarget?.dispatchEvent(new ActionEvent({ kind: 'explain', id }));
  };
  const event = story?.event ?? null;
  const show = ({ currentTarget }: Event): void => {
    if (event !== null) currentTarget?.dispatchEvent(new RevealEvent(event));
  };
  const caption = story ? text.askAgain : label(text.why, text.whyOf(describeOperation(operation)));
  // The same button serves both states, so that it keeps the focus.
  return html`${story ? html`<p class="story">${story.sentences.join(' ')}</p>` : nothing}
    <wa-button appearance=${story ? 'plain' : 'outlined'} size="s" aria-disabled=${isExplaining} @click=${ask}
      >${caption}</wa-button
    >
    ${
      event === null
        ? nothing
        : html`<wa-button appearance="plain" size="s" @click=${show}>${text.showInTimeline}</wa-button>`
    }
    <span class="mark soft" role="status"
      >${isExplaining ? html`${icon('running')}${text.explaining}` : nothing}</span
    >`;
}

/** Says which algorithm served a read. They hold separate data, so the value might otherwise look stale. */
export function storeOfRead({ operation, result }: OperationRecord): string | null {
  return operation.kind === 'get' && result?.outcome.outcome === 'ok'
    ? text.readFrom[operation.algorithm]
    : null;
}

/** The last operation's outcome, announced to screen readers. Until there is one, `hint` fills its space. */
export function latestOutcome(record: OperationRecord | null, hint: string): TemplateResult {
  const store = record && storeOfRead(record);
  return html`<p class="latest small" role="status" aria-label=${text.latest} aria-atomic="true">
    ${record === null ? html`<span class="soft">${hint}</span>` : outcomeView(record)}
    ${store === null ? nothing : html`<span class="soft">${store}</span>`}
    ${
      record?.result?.outcome.outcome === 'unknown' &&
      record.operation.kind !== 'get' &&
      record.operation.kind !== 'invoke'
        ? html`<span class="soft">${text.readKeys}</span>`
        : nothing
    }
  </p>`;
}

import { html, nothing, css } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { ActionEvent } from '../../common/action.ts';
import { dayAndTime, timeOfDay } from '../../common/time-labels.ts';
import { canHeal } from './can-heal.ts';
import type { StageScene } from './scene.ts';
import { summaryOf, type Summary } from '../findings/summary.ts';
import { violated } from '../../texts/simulated.ts';
import { replay } from '../../texts/narration.ts';
import * as text from '../../texts/narration.ts';
import * as belowText from '../../texts/stage.ts';
import { nobody } from '../../texts/diagram.ts';
import { NEWS_MS } from '../../notices/news.ts';
import type { Moments } from '../../playback/moments.ts';
import type { Figure } from '../layout/places.ts';
import { hasLeader } from '../../../harness/cluster/algorithms.ts';
import { timeOf, type TimelineSpan } from '../../model/view.ts';
import { electionIn } from '../../playback/elections.ts';
import { momentAt } from '../../playback/moment-at.ts';

interface Sentence {
  readonly head: string;
  readonly tail: string;
}

/** Whether the members still had to recover `NEWS_MS` before `at`, as far as this page knows. */
export function isRecoveryNews(moments: Moments | null, at: number, members: number): boolean {
  const earlier = moments?.before(at - NEWS_MS) ?? null;
  if (earlier === null) return false;
  const restored = earlier.nodes.filter(
    ({ role, detail }) => role !== 'stopped' && detail.restored !== undefined,
  );
  return earlier.at > at - NEWS_MS || restored.length < members;
}

/** Converts a summary to a sentence. `self` is the id of this tab's member. */
export function sentenceFor(
  summary: Summary,
  figures: readonly Figure[],
  self: string | null,
  isNews: boolean,
): Sentence {
  const { lead, outlook, awaited, learners } = summary;
  const damage = text.damage(summary.damage);
  const aboutLearners =
    outlook.kind === 'no-majority' || outlook.kind === 'running' ? text.learnersDoNotVote(learners) : '';
  const restored = figures.filter(
    ({ state, live }) => state === 'running' && live?.detail.restored !== undefined,
  );
  if (awaited !== null) {
    const waits = joined(text.writesWait(awaited), aboutLearners);
    const own = restored.find(({ id }) => id === self);
    if (own !== undefined) return { head: text.isBack(own.name), tail: joined(damage, waits) };
    return { head: joined(damage, lead.kind === 'nobody' ? '' : text.lead(lead)), tail: waits };
  }
  // The page cannot tell whether a user's module has recovered its data.
  const areAllBack =
    lead.kind !== 'unknown' &&
    isNews &&
    figures.length > 1 &&
    restored.length === figures.length &&
    damage === '';
  return {
    head: joined(areAllBack ? text.allAreBack : damage, text.lead(lead)),
    tail: joined(text.outlook(outlook), aboutLearners),
  };
}

function joined(first: string, second: string): string {
  return `${first} ${second}`.trim();
}

/** How long after an election the stage offers to replay it. */
const OFFERED_MS = 60_000;

/** The election behind a recent leader change in real tabs, if the page watched it. */
export function recentElection({ host, algorithm }: StageScene): TimelineSpan | null {
  const { view, moments, sentence } = host;
  // A simulation is slow enough to follow, and a lesson has its own replay.
  if (view?.live.isObserved !== true || moments === null || sentence !== '' || !hasLeader(algorithm))
    return null;
  const { events } = view.live;
  const span = electionIn(events, { from: timeOf(view) - OFFERED_MS, to: Infinity });
  if (span === null || span.from < (moments.first ?? Infinity)) return null;
  const { members = [], unobserved = [] } = momentAt(moments, span.from, events) ?? {};
  const voters = members.filter(({ kind }) => kind === 'voter');
  // A sole voter elects itself without any messages.
  return voters.length > 1 && !voters.some(({ id }) => unobserved.includes(id)) ? span : null;
}

/** The summary sentence, with buttons to replay an election, and to return to the present or heal all faults. */
export function top(scene: StageScene): unknown {
  const { head, tail } = sentenceOf(scene);
  const when = whenOf(scene);
  const violation = violationOf(scene);
  const sentence = html`<strong
      >${when === null ? nothing : html`<small class="when">${when}</small> `}${head}</strong
    >
    ${violation === null || scene.isSlowed ? html`<span class="soft">${tail}</span>` : nothing}
    ${violation === null ? nothing : html`<span class="bad">${violation}</span>`}`;
  // Create new DOM nodes when the sentence changes, or the browser counts its second half as a layout shift.
  return html`<p class="say" aria-live=${violation !== null && !scene.isPast ? 'polite' : 'off'}>
      ${keyed(String([when, head, violation ?? tail]), sentence)}
    </p>
    <div class="offers">${replayButton(scene)}${buttonOf(scene)}</div>`;
}

/** Labels a moment other than the present. Null for the present. */
function whenOf({ host: { playback, view }, isHeld, isPast }: StageScene): string | null {
  if (isHeld) return belowText.isHeld;
  const simulated = view?.simulated;
  const at = isPast ? playback?.at : undefined;
  if (simulated === undefined) return at === undefined ? null : text.earlier(timeOfDay(at));
  if (at !== undefined) return text.earlierInRun(Math.max(0, simulated.ms - (simulated.date - at)));
  // A rewound simulation replays what has already happened.
  return simulated.ms < simulated.endMs ? text.earlierInRun(simulated.ms) : null;
}

/** Describes the first violation. In real tabs, it stays on the stage, so the sentence also says when it happened. */
function violationOf({ picture: { live } }: StageScene): string | null {
  if (live.marks === undefined) return null;
  const { invariant, detail, sentence, at } = live.marks;
  const what = sentence ?? violated(invariant, detail);
  return live.isObserved === true && at !== undefined ? `${what} ${text.happenedAt(dayAndTime(at))}` : what;
}

function sentenceOf(scene: StageScene): Sentence {
  const { figures, links, moment, algorithm, host } = scene;
  // Hold back the headline during slow motion, because it could reveal the write's result early. During playback,
  // it would describe another moment than the stage.
  if (host.headline !== null && !scene.isSlowed && !scene.isPast) return { head: host.headline, tail: '' };
  if (figures.length === 0)
    return scene.isPast ? { head: nobody, tail: '' } : { head: text.starting, tail: text.looksForCluster };
  if (figures.some(({ kind, isUnobserved }) => kind === 'voter' && isUnobserved === true))
    return { head: text.unobserved, tail: text.whyUnobserved };
  const summary = summaryOf({ figures, links, rules: moment.rules, algorithm, seats: host.seats });
  const isNews = isRecoveryNews(host.moments, moment.at, figures.length);
  const { head, tail } = sentenceFor(summary, figures, host.self, isNews);
  return { head, tail: scene.isSlowed ? text.replayingWrite : tail };
}

function replayButton(scene: StageScene): unknown {
  const { playback, isFixed } = scene.host;
  const election = isFixed ? null : recentElection(scene);
  if (playback === null || election === null) return nothing;
  return html`<button class="tool replay" @click=${() => playback.replay(election)}>${replay}</button>`;
}

function buttonOf({ host, choice, isHeld }: StageScene): unknown {
  if (host.isFixed || host.view === null) return nothing;
  if (isHeld)
    return html`<button class="tool" @click=${() => choice.showPresent()}>${belowText.showPresent}</button>`;
  if (!canHeal(host.view, host.sentence !== '')) return nothing;
  const heal = (): void => {
    // The button disappears after healing, so move focus away first.
    host.renderRoot.querySelector<HTMLElement>('.card')?.focus({ preventScroll: true });
    host.dispatchEvent(new ActionEvent({ kind: 'clear-all-rules' }));
  };
  return html`<button class="tool" @click=${heal}>${text.healAll}</button>`;
}

export const topStyles = css`
  .top {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(6.2em, auto);
    align-items: start;
    gap: 0.6em;
  }
  .offers {
    display: flex;
    justify-content: end;
    gap: 0.4em;
  }
  .say strong {
    display: block;
    font-size: 1.45em;
    font-weight: 650;
    letter-spacing: -0.012em;
  }
  .say span {
    display: block;
    margin-block-start: 0.1em;
    font-size: 1.05em;
  }
  .when {
    padding: 0.1em 0.45em;
    border-radius: 0.35em;
    outline: 1px solid transparent;
    background: var(--ink);
    color: var(--surface);
    font-size: max(0.72em, 12px);
    font-variant-numeric: tabular-nums;
    letter-spacing: 0;
    vertical-align: 0.1em;
    white-space: nowrap;
  }
  @container (width < 34rem) {
    .say :is(strong, span) {
      display: inline;
      font-size: 1.12em;
    }
    .top {
      grid-template-columns: minmax(0, 1fr) minmax(5.6em, auto);
      gap: 0.2em;
    }
    .offers {
      flex-direction: column-reverse;
      align-items: end;
      gap: 0.15em;
    }
  }
  @container (width < 26rem) {
    .top {
      grid-template-columns: minmax(0, 1fr) 5.6em;
    }
    .offers .replay {
      padding-inline: 0.3em;
      line-height: 1;
      white-space: normal;
    }
  }
  .tool,
  .remedy button {
    min-block-size: max(24px, 2.1em);
    padding-inline: 0.8em;
    border: 1px solid var(--line-strong);
    border-radius: 0.55em;
    background: var(--surface);
    font-size: 0.93em;
    font-weight: 600;
    white-space: nowrap;
  }
  .tool:hover {
    border-color: var(--ink);
  }
  .tool[aria-pressed='true'],
  .remedy button {
    border-color: var(--ink);
    background: var(--ink);
    color: var(--surface);
  }
`;

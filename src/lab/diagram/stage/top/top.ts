import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { ActionEvent } from '../../../common/action.ts';
import { dayAndTime, timeOfDay } from '../../../common/time-labels.ts';
import { canHeal } from './can-heal.ts';
import { recentElection } from './recent-election.ts';
import { isRecoveryNews, sentenceFor, type Sentence } from './sentence.ts';
import type { StageScene } from '../common/scene.ts';
import { summaryOf } from '../../findings/summary.ts';
import { violated } from '../../../texts/simulated.ts';
import { replay } from '../../../texts/narration.ts';
import * as text from '../../../texts/narration.ts';
import * as belowText from '../../../texts/stage.ts';
import { nobody } from '../../../texts/diagram.ts';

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
  const { invariant, detail, at } = live.marks;
  const what = violated(invariant, detail);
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

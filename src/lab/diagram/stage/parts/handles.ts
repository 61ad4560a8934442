import { html, nothing, svg } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { FaultRule } from '../../../api.ts';
import { linkState } from '../../../../faults/rules.ts';
import { isolationRules } from '../../../common/action.ts';
import * as actions from '../../../common/texts/actions.ts';
import { isHeldByLesson, isOfLesson } from '../../../learn/lessons/rule-prefix.ts';
import type { Picture } from '../../../view.ts';
import type { DrawnLink } from '../links.ts';
import { between, positionOf, type Point } from '../places.ts';
import { faultOf } from './link-faults.ts';
import { buttonOf, menuOf, type Offer } from './menu.ts';
import type { Sight } from './sight.ts';
import { linkText, paths, withPath } from '../../texts/ring/link.ts';
import * as panelText from '../../texts/ring/link-panel.ts';
import { faultsOfLink } from '../../texts/stage/link-faults.ts';
import * as text from '../../texts/stage/menu.ts';

const SCISSORS = svg`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d="M5.6 5.6 14 12.6M5.6 10.4 14 3.4M3.9 2a2.1 2.1 0 1 1 0 4.2 2.1 2.1 0 0 1 0-4.2zM3.9 9.8a2.1 2.1 0 1 1 0 4.2 2.1 2.1 0 0 1 0-4.2z" /></svg>`;

/** The two diagonals of four members cross in the middle. */
const ON_DIAGONAL = 0.7;
/** In a large ring, the middle of a link to the next member but one is too close to the member between them. */
const PAST_NEIGHBOUR = 0.72;
/** In em. */
const HANDLE_HEIGHT = 1.9;
/** On a phone, the words of a link do not fit between two cards. They stand so much higher, in em. */
const LIFT = 4.2;
const LEAST_LENGTH = 9;

/** What a person can do to both directions of a link. The links of the section Faults use the same ids for `drop`. */
const FAULTS = {
  cut: { kind: 'drop' },
  slow: { kind: 'delay', delayMs: [300, 600] },
  lossy: { kind: 'drop', probability: 0.3 },
  hold: { kind: 'hold' },
  duplicate: { kind: 'duplicate' },
  reorder: { kind: 'reorder' },
} satisfies Record<string, Omit<FaultRule, 'id'>>;

type Ends = DrawnLink['ends'];

/** A tag on each link. It says the link's fault in words, and opens the link's menu. */
export function handles(sight: Sight): unknown {
  const { figures, links, choice, host } = sight;
  const names = figures.flatMap(({ name, place }) => (place.card === 'dot' ? [] : name));
  const isBroken = ({ state }: DrawnLink): boolean => state === 'cut' || state === 'disturbed';
  const shown = links.filter(
    (link) =>
      link.ends.every((name) => names.includes(name)) &&
      (choice.hub === null || link.ends.includes(choice.hub)) &&
      (host.isFixed ? isBroken(link) : link.state !== 'absent'),
  );
  return repeat(
    shown,
    ({ ends }) => String(ends),
    (link) => {
      const at = between(link.a, link.b, partOfWay(link.ends, names, choice.hub));
      return handleOf(
        sight,
        link,
        isBroken(link) && isSqueezed(sight, link) ? { ...at, y: at.y - LIFT } : at,
      );
    },
  );
}

function isSqueezed({ figures, host }: Sight, { a, b }: DrawnLink): boolean {
  const isLevel = Math.abs(a.y - b.y) < 1;
  return !host.isFixed && figures.length <= 3 && isLevel && Math.abs(a.x - b.x) < LEAST_LENGTH;
}

function handleOf(sight: Sight, { ends, state, path }: DrawnLink, at: Point): unknown {
  const { choice, host, moment } = sight;
  const [one, other] = ends;
  const about = { kind: 'link', ends } as const;
  const words = faultsOfLink(ends, faultOf(moment.rules, one, other), faultOf(moment.rules, other, one));
  const name =
    path === null ? linkText(moment.rules, ...ends) : withPath(linkText(moment.rules, ...ends), path);
  const heal = host.view === null || host.isFixed ? null : healOffer(host.view, ends);
  const isChosen = choice.isChosen(about);
  const isMendable = heal !== null && !sight.isPast && !isOfIsolation(moment.rules, ends);
  return html`<div class="handle ${state}" style=${positionOf(at)}>
      <button
        class="link"
        data-name=${String(ends)}
        title=${name}
        aria-expanded=${host.isFixed ? nothing : isChosen ? 'true' : 'false'}
        ?disabled=${host.isFixed}
        @click=${() => choice.choose(about)}
      >
        <span class="hidden-text">${name}</span>
        <span class="words" aria-hidden="true">${words === '' ? SCISSORS : words}</span>
      </button>
      ${isMendable ? buttonOf(sight, about, { ...heal, spoken: text.healLink(heal.label, one, other) }) : nothing}
      ${path === null ? nothing : html`<span class="path" aria-hidden="true">${paths[path]}</span>`}
    </div>
    ${isChosen ? linkMenu(sight, ends, at, heal) : nothing}`;
}

function linkMenu(sight: Sight, ends: Ends, at: Point, heal: Offer | null): unknown {
  const [one, other] = ends;
  const offer = (label: string, fault: Omit<FaultRule, 'id'>): Offer => ({
    label,
    // A rule of the same link takes the place of the one before.
    actions: [
      { kind: 'set-rule', rule: { id: `link:${one}>${other}`, from: one, to: other, ...fault } },
      { kind: 'set-rule', rule: { id: `link:${other}>${one}`, from: other, to: one, ...fault } },
    ],
  });
  return menuOf(sight, {
    about: { kind: 'link', ends },
    name: panelText.actOn(one, other),
    at: { ...at, height: HANDLE_HEIGHT },
    first: [
      offer(panelText.cut, FAULTS.cut),
      offer(panelText.slow, FAULTS.slow),
      offer(text.lossy, FAULTS.lossy),
    ],
    more: [
      offer(panelText.hold, FAULTS.hold),
      offer(text.duplicate, FAULTS.duplicate),
      offer(text.reorder, FAULTS.reorder),
      heal ?? { label: actions.heal, actions: [], isDisabled: true },
    ],
  });
}

/** Clears each rule that disturbs this link. Null: there is none, apart from those that a lesson clears itself. */
function healOffer(view: Picture, ends: Ends): Offer | null {
  const own = rulesOn(view.rules, ends).filter((rule) => !(isOfLesson(rule) && isHeldByLesson(view)));
  if (own.length === 0) return null;
  return { label: actions.heal, actions: own.map(({ id }) => ({ kind: 'clear-rule', id })) };
}

function rulesOn(rules: readonly FaultRule[], [one, other]: Ends): FaultRule[] {
  return [...new Set([...linkState(rules, one, other).rules, ...linkState(rules, other, one).rules])];
}

/** The button that ends an isolation stands at the member. */
function isOfIsolation(rules: readonly FaultRule[], ends: Ends): boolean {
  return ends.some((name) => isolationRules(rules, name).length > 0);
}

/** Where the handle is, from 0 at the first end to 1 at the other. */
function partOfWay([one, other]: Ends, names: readonly string[], hub: string | null): number {
  const apart = names.indexOf(other) - names.indexOf(one);
  if (Math.min(apart, names.length - apart) !== 2) return 0.5;
  if (hub !== null) return one === hub ? PAST_NEIGHBOUR : 1 - PAST_NEIGHBOUR;
  return names.length === 4 ? ON_DIAGONAL : 0.5;
}

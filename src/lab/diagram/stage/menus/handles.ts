import { html, nothing, svg, css } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { repeat } from '../../../common/look/repeat.ts';
import type { FaultRule } from '../../../model/api.ts';
import { linkState } from '../../../../instruments/proxy/rules.ts';
import { isolationRules } from '../../../common/action.ts';
import { effectsOfPreset, setLinkFault, type LinkEffects } from '../../../common/link-rules.ts';
import * as actions from '../../../texts/actions.ts';
import { isHeldByLesson, isOfLesson } from '../../../model/script-rules.ts';
import type { Picture } from '../../../model/view.ts';
import type { DrawnLink } from '../../layout/links.ts';
import { positionOf, type Size } from '../../layout/places.ts';
import { alongLink, freeSpot, partitionOf, type Area, type Partition } from '../../layout/free-spot.ts';
import { faultOf } from '../../findings/link-faults.ts';
import { remedyAreas, buttonOf, menuOf } from './menu.ts';
import type { Offer } from '../../../common/offers.ts';
import type { StageScene } from '../scene.ts';
import {
  linkText,
  paths,
  withPath,
  cutOff,
  faultsOfLink,
  healPartition,
  spokenPartition,
} from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';

const SCISSORS = svg`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d="M5.6 5.6 14 12.6M5.6 10.4 14 3.4M3.9 2a2.1 2.1 0 1 1 0 4.2 2.1 2.1 0 0 1 0-4.2zM3.9 9.8a2.1 2.1 0 1 1 0 4.2 2.1 2.1 0 0 1 0-4.2z" /></svg>`;

/** A tag's dimensions in em. `character`, `padding` and `heal` (the Heal button) are widths. */
const TAG = { height: 2.1, line: 1.1, character: 0.5, padding: 1.4, heal: 3.1 };
/** The height of the caption below a tag, and its horizontal padding, in em. */
const CAPTION = { height: 1.2, padding: 0.8 };
/** If more links than this are broken, only the links of one member (`Choice.hub`) are labelled. */
const MAX_WORDS = 10;
/** If there are more links than this, a footnote replaces their "WebRTC" captions. */
const MAX_DIRECT_CAPTIONS = 3;

/** The faults in a link's menu, applied in both directions. */
const FAULTS = {
  cut: [{ kind: 'drop' }],
  slow: effectsOfPreset('slow'),
  flaky: effectsOfPreset('flaky'),
  hold: [{ kind: 'hold' }],
  duplicate: [{ kind: 'duplicate' }],
  reorder: [{ kind: 'reorder' }],
} satisfies Record<string, LinkEffects>;

type Ends = DrawnLink['ends'];

/** Renders a tag on each link, which describes the link's fault and opens its menu. `taken` is what no label may cover. */
export function handles(scene: StageScene): { drawn: unknown; taken: readonly Area[] } {
  const { figures, links, choice, host } = scene;
  const names = figures.flatMap(({ name, place }) => (place.card === 'dot' ? [] : name));
  const isBroken = ({ state }: DrawnLink): boolean => state === 'cut' || state === 'disturbed';
  const among = links.filter(({ ends }) => ends.every((name) => names.includes(name)));
  const isAtHub = ({ ends }: DrawnLink): boolean => choice.hub === null || ends.includes(choice.hub);
  const partition = partitionOf(names, among);
  const isPartitioned = (link: DrawnLink): boolean => partition?.links.includes(link) === true;
  const broken = among.filter((link) => isBroken(link) && (host.showsDetails || !isPartitioned(link)));
  const working = host.isFixed ? [] : among.filter((link) => link.state === 'open' && isAtHub(link));
  const taken: Area[] = [...figures.map(({ place }) => place), ...remedyAreas(scene).values()];
  const wall = partition === null || host.showsDetails ? null : wallOf(scene, partition, taken);
  if (wall !== null) taken.push(wall.area);
  // Place the labels of short links first, because they have the fewest possible positions.
  broken.sort((one, other) => lengthOf(one) - lengthOf(other));
  // Text labels need more space than scissors icons, so place them first.
  const tags = [...(broken.length > MAX_WORDS ? broken.filter(isAtHub) : broken), ...working].map((link) => {
    // A partition has too many links to give each a Heal button. Their menus still offer it.
    const tag = isPartitioned(link) ? { ...tagOf(scene, link), isMendable: false } : tagOf(scene, link);
    const { area, withCaption } = placeTag(scene, tag, taken);
    taken.push(withCaption);
    return { ...tag, area };
  });
  // Keep the tab order stable.
  tags.sort((one, other) => links.indexOf(one.link) - links.indexOf(other.link));
  const drawn = repeat(
    tags,
    ({ link }) => String(link.ends),
    (tag) => handleOf(scene, tag, tag.area),
  );
  return { drawn: [wall?.drawn, drawn], taken };
}

function lengthOf({ a, b }: DrawnLink): number {
  return Math.round(Math.hypot(a.x - b.x, a.y - b.y));
}

/** Finds a position where both the tag and the caption below it fit. */
function placeTag(scene: StageScene, tag: Tag, taken: readonly Area[]): { area: Area; withCaption: Area } {
  const { link } = tag;
  // A read-only tag is not a touch target, so it is only as high as its text.
  const size = sizeOf(tag, scene.host.isFixed ? 0 : TAG.height);
  const caption = captionOf(scene, link);
  const below = caption === '' ? 0 : CAPTION.height;
  const width = Math.max(size.width, CAPTION.padding + TAG.character * caption.length);
  const points = alongLink(link.a, link.b).map(({ x, y }) => ({ x, y: y + below / 2 }));
  const withCaption = freeSpot(points, { width, height: size.height + below }, taken, scene.host.room);
  return { area: { ...size, x: withCaption.x, y: withCaption.y - below / 2 }, withCaption };
}

/** The link's network path. Empty if it is not shown. */
function captionOf({ links }: StageScene, { path }: DrawnLink): string {
  return path === null || (path === 'direct' && links.length > MAX_DIRECT_CAPTIONS) ? '' : paths[path];
}

/** Draws a partition as one dividing line with one tag, instead of tagging each link. */
function wallOf(
  scene: StageScene,
  partition: Partition,
  taken: readonly Area[],
): { area: Area; drawn: unknown } {
  const { smaller, larger, links, line } = partition;
  const { room, view } = scene.host;
  const words = cutOff(smaller);
  const mendable = links.filter((link) => tagOf(scene, link).isMendable);
  const heal = view === null ? null : healOffer(view, ...mendable.map(({ ends }) => ends));
  const centre = { x: room.width / 2, y: room.height / 2 };
  const [a, b] = line ?? [centre, centre];
  const area = freeSpot(alongLink(a, b), sizeOf({ words, isMendable: heal !== null }), taken, room);
  const stroke = html`<svg
    class="wall"
    viewBox="0 0 ${room.width} ${room.height}"
    preserveAspectRatio="none"
    aria-hidden="true"
  >
    <line x1=${a.x} y1=${a.y} x2=${b.x} y2=${b.y}></line>
  </svg>`;
  const focused = { kind: 'member', name: smaller[0] ?? '' } as const;
  const tag = html`<div class="handle cut partition" style=${positionOf(area)}>
    <span class="words" role="img" aria-label=${spokenPartition(smaller, larger)}>${words}</span>
    ${heal === null ? nothing : buttonOf(scene, focused, { ...heal, spoken: healPartition })}
  </div>`;
  return { area, drawn: [line === null ? nothing : stroke, tag] };
}

interface Tag {
  readonly link: DrawnLink;
  /** Describes the fault. Empty if the link is healthy. */
  readonly words: string;
  readonly heal: Offer | null;
  /** Whether the Heal button appears next to the label as well as in the menu. */
  readonly isMendable: boolean;
}

function tagOf({ host, moment, isPast }: StageScene, link: DrawnLink): Tag {
  const { rules } = moment;
  const { ends } = link;
  const [one, other] = ends;
  const words = faultsOfLink(ends, faultOf(rules, one, other), faultOf(rules, other, one));
  const heal = host.view === null || host.isFixed ? null : healOffer(host.view, ends);
  return { link, words, heal, isMendable: heal !== null && !isPast && !isOfIsolation(rules, ends) };
}

function sizeOf({ words, isMendable }: Pick<Tag, 'words' | 'isMendable'>, leastHeight = TAG.height): Size {
  const lines = words.split('\n');
  const characters = Math.max(...lines.map(({ length }) => length));
  return {
    width: Math.max(TAG.height, TAG.padding + TAG.character * characters + (isMendable ? TAG.heal : 0)),
    height: Math.max(leastHeight, TAG.line * lines.length + 0.4),
  };
}

function handleOf(scene: StageScene, { link, words, heal, isMendable }: Tag, area: Area): unknown {
  const { choice, host, moment } = scene;
  const { ends, state, path } = link;
  const about = { kind: 'link', ends } as const;
  const [one, other] = ends;
  const there = linkState(moment.rules, one, other).state;
  const back = linkState(moment.rules, other, one).state;
  const said = linkText(moment.rules, one, other, there, back);
  const caption = captionOf(scene, link);
  const name = path === null || path === 'direct' ? said : withPath(said, path);
  const isChosen = choice.isChosen(about);
  const remedy = isMendable && heal !== null ? { ...heal, spoken: text.healLink(heal.label, ...ends) } : null;
  return html`<div class="handle ${state}" style=${positionOf(area)}>
      <button
        class="link"
        data-name=${String(ends)}
        title=${name}
        aria-expanded=${host.isFixed ? nothing : isChosen ? 'true' : 'false'}
        ?disabled=${host.isFixed}
        @click=${() => choice.choose(about)}
      >
        <span class="hidden-text">${name}</span>
        ${keyed(words, html`<span class="words" aria-hidden="true">${words === '' ? SCISSORS : words}</span>`)}
      </button>
      ${remedy === null ? nothing : buttonOf(scene, about, remedy)}
      ${caption !== '' ? html`<span class="path" aria-hidden="true">${caption}</span>` : nothing}
    </div>
    ${isChosen ? linkMenu(scene, ends, area, heal) : nothing}`;
}

function linkMenu(scene: StageScene, ends: Ends, at: Area, heal: Offer | null): unknown {
  const [one, other] = ends;
  const active = scene.host.view?.rules ?? [];
  const offer = (label: string, effects: LinkEffects): Offer => ({
    label,
    actions: [...setLinkFault(active, one, other, effects), ...setLinkFault(active, other, one, effects)],
  });
  return menuOf(scene, {
    about: { kind: 'link', ends },
    name: text.actOnLink(one, other),
    at,
    first: [offer(text.cut, FAULTS.cut), offer(text.slow, FAULTS.slow), offer(text.flaky, FAULTS.flaky)],
    more: [
      offer(text.hold, FAULTS.hold),
      offer(text.duplicate, FAULTS.duplicate),
      offer(text.reorder, FAULTS.reorder),
      heal ?? { label: actions.heal, actions: [], isDisabled: true },
    ],
  });
}

/** A button that clears the rules on these links, except those that a lesson clears itself. Null if there are none. */
function healOffer(view: Picture, ...links: readonly Ends[]): Offer | null {
  const rules = new Set(links.flatMap((ends) => rulesOn(view.rules, ends)));
  const own = [...rules].filter((rule) => !(isOfLesson(rule) && isHeldByLesson(view)));
  if (own.length === 0) return null;
  return { label: actions.heal, actions: own.map(({ id }) => ({ kind: 'clear-rule', id })) };
}

function rulesOn(rules: readonly FaultRule[], [one, other]: Ends): FaultRule[] {
  return [...linkState(rules, one, other).rules, ...linkState(rules, other, one).rules];
}

/** Whether either end is isolated. In that case the Heal button appears next to the member, not on the link. */
function isOfIsolation(rules: readonly FaultRule[], ends: Ends): boolean {
  return ends.some((name) => isolationRules(rules, name).length > 0);
}

export const handleStyles = css`
  .handle {
    z-index: 1;
    display: flex;
    border: 1px solid var(--line-strong);
    border-radius: 2em;
    background: var(--surface);
    color: var(--ink-soft);
    font-size: 0.84em;
    white-space: nowrap;
  }
  .handle button {
    min-inline-size: 24px;
    min-block-size: 24px;
    padding-inline: 0.65em;
    border: 0;
    border-radius: 2em;
    background: none;
  }
  .handle button:disabled {
    min-block-size: 0;
    padding-block: 0.1em;
  }
  .handle.open {
    border-color: var(--line);
  }
  .handle.open .link {
    padding: 0.45em;
    line-height: 0;
  }
  .handle .icon {
    font-size: 1.15em;
    stroke-width: 1.4;
  }
  .handle.open:is(:hover, :has([aria-expanded='true'])) {
    border-color: var(--ink);
    color: var(--ink);
  }
  .handle.cut,
  .handle.disturbed {
    --tone: var(--doubt);
    z-index: 3;
    border-color: var(--tone);
    background: color-mix(in oklab, var(--tone) 8%, var(--surface));
    color: var(--tone);
    font-weight: 600;
  }
  .handle.cut {
    --tone: var(--bad);
  }
  /* Messages pass beneath the button that heals a link. */
  .handle:has(button:nth-child(2)) {
    z-index: 5;
  }
  .partition .words {
    display: block;
    padding-inline: 0.65em;
    line-height: 24px;
  }
  .wall {
    pointer-events: none;
  }
  .wall line {
    stroke: var(--bad);
    stroke-width: 3;
  }
  .ring:has(.wall) line.cut {
    opacity: 0.4;
  }
  .words {
    white-space: pre;
  }
  .handle button:nth-child(2) {
    margin: -1px;
    background: var(--ink);
    color: var(--surface);
  }
  .path {
    position: absolute;
    inset: calc(100% + 0.2em) auto auto 50%;
    translate: -50%;
    padding-inline: 0.3em;
    border-radius: 0.3em;
    background: var(--ground);
    color: var(--ink-soft);
    font-weight: 400;
  }
`;

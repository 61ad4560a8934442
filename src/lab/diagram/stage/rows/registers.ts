import { html, nothing } from 'lit';
import { isAmong, shortKey, shortValue, writeLabel } from '../../../common/entry-label.ts';
import type { NodeDetail, Phases, RegisterDetail } from '../../../node/contract.ts';
import { abd } from '../../../texts/model.ts';
import type { LiveNode } from '../../../model/view.ts';
import type { Cells, StageScene } from '../scene.ts';
import { tagLegend, wholeTag } from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';

/** The width of a register's column, in em. */
const REGISTER_WIDTH = 10.5;
const PHASES_WIDTH = { narrow: 10.5, wide: 19 };
/** The minimum width, in em, at which rows describe ABD's phases in full. */
const WIDE = 38;

/** Each replica's registers with their tags, and both phases of its newest operation. */
export function registerCells(scene: StageScene, room: number): Cells {
  const isWide = scene.host.room.width >= WIDE;
  const fitting = Math.max(1, Math.floor((room - PHASES_WIDTH[isWide ? 'wide' : 'narrow']) / REGISTER_WIDTH));
  // The columns are sorted, so that they stay in place.
  const keys = newestKeys(scene).slice(0, fitting).sort();
  const place = (content: unknown, at: number): unknown =>
    html`<span class="place" style="--left: ${at * REGISTER_WIDTH}; --width: ${REGISTER_WIDTH}"
      >${content}</span
    >`;
  const last = (content: unknown): unknown =>
    html`<span class="phases" style="--left: ${keys.length * REGISTER_WIDTH}">${content}</span>`;
  return {
    note: scene.shows.wholeTags ? wholeTag : tagLegend,
    signs: [
      [abd, text.aboutAbd],
      [text.phasesHeading, text.aboutPhases],
    ],
    heading: html`<div class="track"></div>
      <div class="track">${keys.map((key, at) => place(shortKey(key), at))}${last(text.phases)}</div>`,
    of({ live }) {
      const detail = live?.detail.registers;
      if (detail === undefined) return nothing;
      const boxes = keys.map((key, at) => place(boxOf(scene, detail, key), at));
      return html`<div class="track">${boxes}${last(phasesOf(detail.operation, isWide))}</div>`;
    },
  };
}

/** The keys that the replicas hold, most recently used first. */
function newestKeys({ figures, calls }: StageScene): string[] {
  const held = figures.flatMap(({ live }) => live?.detail.registers?.held.map(({ key }) => key) ?? []);
  const asked = calls.flatMap(({ algorithm, key }) => (algorithm === 'abd' && held.includes(key) ? key : []));
  return [...new Set([...asked.reverse(), ...held.sort()])];
}

/** A replica's value for the most recently used key. Undefined if there is no key or the replica's report omits it. */
export function newestRegister(scene: StageScene, { detail: { registers } }: LiveNode): NodeDetail['copy'] {
  const [key] = newestKeys(scene);
  if (key === undefined || registers === undefined) return undefined;
  const register = registers.held.find((one) => one.key === key);
  return register ?? (registers.hasMore ? undefined : { key, value: null });
}

/** The tag of the value on a replica's card. */
export function tagOnCard(scene: StageScene, { detail: { registers } }: LiveNode): unknown {
  const [key] = newestKeys(scene);
  const register = registers?.held.find((one) => one.key === key);
  return html`<span class="term">${register === undefined ? nothing : text.namedTag(register)}</span>`;
}

function boxOf({ named }: StageScene, { held, hasMore }: RegisterDetail, key: string): unknown {
  const register = held.find((one) => one.key === key);
  if (register === undefined) return html`<i class="box none">${hasMore ? text.notKnown : nothing}</i>`;
  const { value, counter } = register;
  const isNamed = isAmong(named.writes, writeLabel(key, value));
  // Skip tint 1, which is red and would make every first write look like an error.
  return html`<i
    class="box write committed ${isNamed ? 'named' : ''}"
    style="--term: ${counter + 1}"
    title=${text.register(withShortKey(register))}
    ><bdi>${value === null ? text.deleted : shortValue(value)}</bdi
    ><small>${text.namedTag(register)}</small></i
  >`;
}

function phasesOf(operation: Phases | null, isWide: boolean): unknown {
  if (operation === null) return nothing;
  const { storing, outcome } = operation;
  return html`<span class="${outcome === null && storing === null ? 'now' : ''}"
      >${text.firstPhase(withShortKey(operation), isWide)}</span
    >
    <span class="${outcome === null && storing !== null ? 'now' : ''}"
      >${text.secondPhase(operation, isWide)}</span
    >`;
}

export function spokenRegisters({ detail: { registers } }: LiveNode): string {
  const { held = [], operation = null } = registers ?? {};
  const phases =
    operation === null
      ? []
      : [text.firstPhase(withShortKey(operation), true), text.secondPhase(operation, true)];
  return [...held.map(withShortKey).map(text.register), ...phases].join('. ');
}

function withShortKey<T extends { readonly key: string }>(keyed: T): T {
  return { ...keyed, key: shortKey(keyed.key) };
}

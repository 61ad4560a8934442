import { html, nothing } from 'lit';
import { endOf, shortKey } from '../../../common/entry-label.ts';
import { isBuiltIn, type RegisterAlgorithm } from '../../../../harness/cluster/algorithms.ts';
import type { LiveNode } from '../../../model/view.ts';
import type { CustomDetail, NodeDetail } from '../../../node/contract.ts';
import type { Cells, StageScene } from '../scene.ts';
import { newestRegister, registerCells, spokenRegisters, tagOnCard } from './registers.ts';
import { registersRead, registers } from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';

/** The minimum width of a column of a module's stored values, and that of a wide character in its heading, in em. */
const STORED = { width: 5, character: 0.8 };

/** How the stage draws what the members store, for an algorithm without a log. */
interface StoreView {
  readonly title: string;
  cells(scene: StageScene, room: number): Cells;
  /** The key and value on a member's card. */
  copy(scene: StageScene, live: LiveNode): NodeDetail['copy'];
  /** What a card shows in place of the term. */
  label(scene: StageScene, live: LiveNode): unknown;
  /** What the member has just read from its disk, if anything. */
  restored(live: LiveNode): string | null;
  spoken(live: LiveNode): string;
}

export const STORES: Record<RegisterAlgorithm, StoreView> = {
  abd: {
    title: registers,
    cells: registerCells,
    copy: newestRegister,
    label: tagOnCard,
    restored: ({ detail: { restored } }) => (restored?.registers ? registersRead(restored.registers) : null),
    spoken: spokenRegisters,
  },
  custom: {
    title: text.stored,
    cells: storedCells,
    // The page cannot tell how a module's stored values relate to its clients' values.
    copy: () => undefined,
    label: (_, { detail: { custom } }) =>
      html`<span class="term"
        >${custom ? text.storedKeys(custom.held.length, custom.hasMore) : nothing}</span
      >`,
    restored: () => null,
    spoken: ({ detail: { custom } }) =>
      (custom?.held ?? []).map(({ key, value }) => text.storedValue(shortKey(key), value)).join(' '),
  },
};

/** What each member's module has stored under the newest keys. Within a column, equal values have the same tint. */
function storedCells(scene: StageScene, room: number): Cells {
  const held = scene.figures.map(({ live }) => live?.detail.custom?.held ?? []);
  const stored = newestKeys(scene, held);
  const keys = stored
    .slice(0, Math.max(1, Math.floor(room / STORED.width)))
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  const width = room / keys.length;
  const isCut = keys.length < stored.length || scene.figures.some(({ live }) => live?.detail.custom?.hasMore);
  const place = (content: unknown, at: number): unknown =>
    html`<span class="place" style="--left: ${at * width}; --width: ${width}">${content}</span>`;
  const boxOf = ({ held: own, hasMore }: CustomDetail, key: string): unknown => {
    const value = own.find((one) => one.key === key)?.value;
    if (value === undefined) return html`<i class="box none">${hasMore ? text.notKnown : nothing}</i>`;
    const values = new Set(held.flat().flatMap((one) => (one.key === key ? one.value : [])));
    // Skip tint 1, which is red and would look like an error.
    const tint = 2 + ([...values].indexOf(value) % 3);
    return html`<i class="box write committed" style="--term: ${tint}" title=${value}
      ><bdi>${compact(value)}</bdi></i
    >`;
  };
  return {
    note: keys.length === 0 ? text.nothingStored : isCut ? text.newestStored : text.allStored,
    signs: [],
    heading: html`<div class="track"></div>
      <div class="track">
        ${keys.map((key, at) => place(endOf(shortKey(key), Math.floor(width / STORED.character)), at))}
      </div>`,
    of({ live }) {
      const custom = live?.detail.custom;
      return custom && html`<div class="track">${keys.map((key, at) => place(boxOf(custom, key), at))}</div>`;
    },
  };
}

/** Leaves out an object's opening brace and the quotes of its names, so that a narrow cell shows a value. */
function compact(json: string): string {
  return json.startsWith('{"') ? json.replace(/"(\w+)":/g, '$1:').replace(/^\{|\}$/g, '') : json;
}

/** The stored keys: first those that this page's client has used, and then the others, each newest first. */
function newestKeys({ calls }: StageScene, held: readonly CustomDetail['held'][]): string[] {
  const stored = held
    .flatMap((own) => own.map(({ key }, at) => ({ key, age: own.length - at })))
    .sort((one, other) => one.age - other.age)
    .map(({ key }) => key);
  const asked = calls.flatMap(({ algorithm, key }) =>
    !isBuiltIn(algorithm) && stored.includes(key) ? key : [],
  );
  return [...new Set([...asked.reverse(), ...stored])];
}

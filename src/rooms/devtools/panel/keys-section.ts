import { html, nothing, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { repeat } from '../../../lab/common/look/repeat.ts';
import type { ItemView } from '../../library/addon.ts';
import { KeyEditor } from '../keys/key-editor.ts';
import { KeyList } from '../keys/key-list.ts';
import { ValueChecker, type ValueProblem } from '../keys/value-checker.ts';
import { labelOf, previewOf } from '../keys/value-format.ts';
import type { Target } from '../room/target.ts';
import { EditorView } from './editor-view.ts';
import { button, mark, moveFocus, notice, valueOf, type Section } from './parts.ts';

export class KeysSection implements Section {
  readonly title = 'Keys';
  readonly #list: KeyList;
  readonly #checker: ValueChecker;
  #view: EditorView | null = null;
  /** The key of the row at which the Tab key enters the list. */
  #activeKey: string | null = null;

  constructor(
    private readonly target: Target,
    /** Schedules a render, and then focuses the element that matches `focus`. */
    private readonly update: (focus?: string) => void,
  ) {
    this.#list = new KeyList(target, update);
    this.#checker = new ValueChecker(target, update);
  }

  render(): TemplateResult {
    const list = this.#list;
    list.open();
    if (this.#view?.editor.hasEnded === true) this.#view = null;
    return html`<div class="keys">
      <div class="browser">
        <div class="toolbar">
          ${this.target.kind === 'guest' && list.prefix !== null ? this.#prefixField() : nothing}
          <input
            type="search"
            aria-label="Search keys and values"
            placeholder="Search keys and values"
            spellcheck="false"
            autocapitalize="off"
            .value=${list.query}
            @input=${(event: Event) => list.search(valueOf(event))}
          />
          ${this.target.kind === 'member' ? button('Add key', () => this.#edit(null)) : nothing}
        </div>
        ${keyed(JSON.stringify([list.prefix, list.query, list.page]), this.#rows())}
        <div class="toolbar footer">
          <span class="soft spacer" role="status">${this.#summary()}</span>
          ${button('Previous', () => list.previous(), { isDisabled: list.page === 1 })}
          ${button('Next', () => list.next(), { isDisabled: !list.hasNext })}
        </div>
      </div>
      ${keyed(this.#view, this.#view?.render())}
    </div>`;
  }

  /** The editor stays open, so that unsaved changes survive. */
  pause(): void {
    this.#list.close();
  }

  close(): void {
    this.#list.close();
    this.#checker.close();
    this.#view?.editor.close();
  }

  dismiss(): boolean {
    if (this.#view === null) return false;
    if (this.#view.question === null) this.#closeEditor();
    else this.#view.ask(null);
    return true;
  }

  #prefixField(): TemplateResult {
    const list = this.#list;
    return html`<select
      aria-label="Readable prefix"
      @change=${(event: Event) => list.setPrefix(valueOf(event))}
    >
      ${list.readablePrefixes.map((prefix) => html`<option value=${prefix} .selected=${prefix === list.prefix}>${list.isSingleKey(prefix) ? prefix : `${prefix}*`}</option>`)}
    </select>`;
  }

  #rows(): TemplateResult {
    const { items, error, isLoading } = this.#list;
    if (error !== null) return html`<div class="rows page">${notice('bad', error)}</div>`;
    if (items.length === 0) return html`<p class="rows page soft">${isLoading ? '' : this.#whyEmpty()}</p>`;
    const active = items.find(({ key }) => key === this.#activeKey) ?? items[0];
    const row = (item: ItemView): TemplateResult =>
      html`<button
        type="button"
        role="option"
        tabindex=${item === active ? 0 : -1}
        aria-selected=${item.key === this.#view?.editor.key}
        @focus=${() => this.#activate(item)}
        @click=${() => this.#edit(item)}
      >
        <code title=${labelOf(item.key)}>${labelOf(item.key)}</code>
        <code class="soft">${previewOf(this.target.codec, item.value)}</code>
        ${markOf(this.#checker.problemOf(item))}
      </button>`;
    return html`<div
      class="rows"
      role="listbox"
      aria-label="Keys"
      aria-busy=${isLoading}
      @keydown=${(event: KeyboardEvent) => moveFocus(event, 'ArrowUp', 'ArrowDown')}
    >
      ${repeat(items, ({ key }) => key, row)}
    </div>`;
  }

  #whyEmpty(): string {
    const { prefix, query } = this.#list;
    if (prefix === null) return 'This guest cannot read any keys now.';
    return query === '' ? 'No keys yet.' : 'No key or value contains this text.';
  }

  #summary(): string {
    const { isLoading, query, items, page, hasNext } = this.#list;
    if (isLoading) return query === '' ? 'Loading…' : 'Searching…';
    const count = `${items.length} ${items.length === 1 ? 'key' : 'keys'}`;
    const place = page > 1 || hasNext ? `Page ${page} · ${count}` : count;
    return this.target.room.status.hasQuorum ? place : `${place} · may be stale`;
  }

  #activate({ key }: ItemView): void {
    this.#activeKey = key;
    this.update();
  }

  #edit(item: ItemView | null): void {
    const { target, update } = this;
    this.#leaveEditor(() => {
      this.#view = new EditorView(new KeyEditor(target, item, update), {
        target,
        checker: this.#checker,
        onChange: update,
        onWritten: () => this.#list.refresh(),
        onClose: () => this.#closeEditor(),
      });
      update('.editor :is(input, textarea)');
    });
  }

  #closeEditor(): void {
    this.#leaveEditor(() => this.update('[role="option"][tabindex="0"]'));
  }

  /** Closes the editor and calls `then`. If there are unsaved changes, it asks the user first. */
  #leaveEditor(then: () => void): void {
    const view = this.#view;
    const proceed = (): void => {
      view?.editor.close();
      this.#view = null;
      then();
    };
    if (view?.editor.isDirty === true) {
      view.ask({ about: 'discard', proceed });
      this.update('[data-takes-focus]');
    } else {
      proceed();
    }
  }
}

function markOf(problem: ValueProblem | null): unknown {
  if (problem === null) return nothing;
  return problem.kind === 'invalid'
    ? mark('error', 'Invalid', 'bad')
    : mark('warning', 'Unknown property', 'doubt');
}

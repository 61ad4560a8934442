import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import type { ItemView } from '../../library/addon.ts';
import type { EditResult, KeyEditor } from '../keys/key-editor.ts';
import type { ValueChecker } from '../keys/value-checker.ts';
import { formatOf, labelOf } from '../keys/value-format.ts';
import type { Target } from '../room/target.ts';
import { button, notice, shortened, valueOf } from './parts.ts';

/** What the user has to confirm. */
type Question =
  | { readonly about: 'delete'; readonly item: ItemView }
  | { readonly about: 'discard'; readonly proceed: () => void };

interface EditorOwner {
  readonly target: Target;
  readonly checker: ValueChecker;
  readonly onChange: () => void;
  readonly onWritten: () => void;
  readonly onClose: () => void;
}

/** The pane that shows the selected key. */
export class EditorView {
  question: Question | null = null;

  constructor(
    readonly editor: KeyEditor,
    private readonly owner: EditorOwner,
  ) {}

  ask(question: Question | null): void {
    this.question = question;
    this.owner.onChange();
  }

  render(): TemplateResult {
    const { editor } = this;
    const isMember = this.owner.target.kind === 'member';
    return html`<div class="editor" role="group" aria-label="Selected key" @keydown=${this.#onKey}>
      <div class="heading">
        ${editor.isNew ? this.#keyField() : html`<h2><code>${labelOf(editor.key)}</code></h2>`}
        ${button('Close', this.owner.onClose)}
      </div>
      <p class="soft" id="format">${this.#facts()}</p>
      <textarea
        aria-label="Value"
        aria-describedby="format"
        spellcheck="false"
        autocapitalize="off"
        ?readonly=${!isMember || editor.isWriting}
        .value=${live(editor.text)}
        @input=${(event: Event) => editor.edit(valueOf(event))}
      ></textarea>
      <div role="status">${this.#result(editor.result)}${this.#conflict()}${this.#problem()}</div>
      ${isMember ? this.#buttons() : nothing}
    </div>`;
  }

  #keyField(): TemplateResult {
    const { editor } = this;
    return html`<input
      type="text"
      aria-label="Key"
      placeholder="Key"
      spellcheck="false"
      autocapitalize="off"
      ?readonly=${editor.isWriting}
      .value=${live(editor.key)}
      @input=${(event: Event) => (editor.key = valueOf(event))}
    />`;
  }

  #facts(): string {
    const { current, isNew, format } = this.editor;
    const absence = isNew ? 'New key' : 'This key no longer exists';
    const state = current === null ? absence : `Revision ${current.revision} · version ${current.version}`;
    return `${state} · ${format.name}${this.owner.target.kind === 'guest' ? ' · read-only for guests' : ''}`;
  }

  #result(result: EditResult | null): unknown {
    if (result === null) return nothing;
    switch (result.outcome) {
      case 'saved':
        return notice('good', 'Saved.');
      case 'deleted':
        return notice('good', 'Deleted.');
      case 'conflict':
        if (this.editor.hasConflict) return nothing;
        return notice(
          'bad',
          `Nothing was written, because the key ${this.editor.isNew ? 'already exists' : 'has changed'}.`,
        );
      case 'failed':
        return notice('bad', `Nothing was written. ${result.reason}`);
      case 'unknown':
        return notice('doubt', `The write may have happened, or may still happen. ${result.reason}`);
    }
  }

  #problem(): unknown {
    const { current } = this.editor;
    const problem = current === null ? null : this.owner.checker.problemOf(current);
    if (problem === null) return nothing;
    const detail = shortened(problem.detail);
    if (problem.kind === 'invalid')
      return notice('bad', `This tab’s codec or schema rejects the stored value (${detail}).`);
    if (problem.kind === 'replaced')
      return notice(
        'doubt',
        `This tab’s schema replaces ${detail} with another value, so the app’s edits of this key throw “outdated”. ` +
          'If a newer deploy has stored the value, reload. If it is an old one, migrate it, or correct it here.',
      );
    return notice(
      'doubt',
      `This tab’s schema does not return ${detail}, so the app’s edits of this key throw “outdated”. ` +
        'If a newer deploy has added the property, reload. If the app no longer uses it, keep it in the schema as optional, or remove it here.',
    );
  }

  #conflict(): unknown {
    const { hasConflict, current } = this.editor;
    if (!hasConflict) return nothing;
    if (current === null) return notice('doubt', 'Not saved: the key was deleted while you were editing.');
    const { codec } = this.owner.target;
    const value = codec === 'json' ? current.value : formatOf(codec, current.value).show(current.value);
    return html`${notice('doubt', 'The key changed while you were editing. It now holds:')}
      <pre tabindex="0">${value}</pre>`;
  }

  #buttons(): TemplateResult {
    const { editor, question } = this;
    const { current, isWriting, isDirty, hasConflict } = editor;
    if (question !== null) return this.#confirmation(question);
    // Overwrite is a separate button, so that a change that arrives just before a click on Save is not lost.
    return html`<div class="row">
      ${button(isWriting ? 'Writing…' : 'Save', () => this.#write(editor.save()), { look: 'primary', isDisabled: !this.#canSave, takesFocus: true })}
      ${button('Revert', () => editor.revert(), { isDisabled: isWriting || !(isDirty || hasConflict) })}
      ${hasConflict ? button('Overwrite', () => this.#write(editor.save(current))) : nothing}
      <span class="spacer"></span>
      ${current === null ? nothing : button('Delete…', () => this.ask({ about: 'delete', item: current }), { look: 'danger', isDisabled: isWriting })}
    </div>`;
  }

  #confirmation(question: Question): TemplateResult {
    const isDeletion = question.about === 'delete';
    const text = isDeletion ? 'Delete this key on all devices?' : 'Discard your unsaved changes?';
    const confirm = (): void => {
      this.ask(null);
      if (isDeletion) this.#write(this.editor.delete(question.item));
      else question.proceed();
    };
    return html`<div class="row" role="alertdialog" aria-label=${text}>
      <strong class="spacer">${text}</strong>
      ${button(isDeletion ? 'Delete' : 'Discard', confirm, { look: 'danger' })}
      ${button('Cancel', () => this.ask(null), { takesFocus: true })}
    </div>`;
  }

  get #canSave(): boolean {
    const { isWriting, hasConflict, isDirty, current } = this.editor;
    return !isWriting && !hasConflict && (isDirty || current === null);
  }

  #write(writing: Promise<void>): void {
    void writing.then(this.owner.onWritten);
  }

  readonly #onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    if (this.#canSave) this.#write(this.editor.save());
  };
}

import type { ChildPart } from 'lit';
import { getCommittedValue } from 'lit/directive-helpers.js';
import { Directive, directive } from 'lit/directive.js';
// oxlint-disable-next-line no-restricted-imports -- This module wraps it.
import { repeat as litRepeat, type ItemTemplate, type KeyFn } from 'lit/directives/repeat.js';

type Arguments<T> = [items: Iterable<T>, keyOf: KeyFn<T>, template: ItemTemplate<T>];

class RepeatWithoutLeak extends Directive {
  /** The items that the list had before its last render. */
  #items: readonly ChildPart[] = [];

  override render(...given: Arguments<unknown>): unknown {
    return litRepeat(...given);
  }

  override update(list: ChildPart, given: Arguments<unknown>): unknown {
    for (const { startNode, endNode } of this.#items)
      if (startNode?.parentNode === null) endNode?.parentNode?.removeChild(endNode);
    const items = getCommittedValue(list);
    this.#items = Array.isArray(items) ? [...(items as ChildPart[])] : [];
    return this.render(...given);
  }
}

/**
 * Lit's `repeat`, for lists that keep changing. Lit 3.3.3 leaves the end marker of each removed item in the DOM, so
 * this removes it in the next render.
 */
export const repeat = directive(RepeatWithoutLeak) as <T>(...given: Arguments<T>) => unknown;

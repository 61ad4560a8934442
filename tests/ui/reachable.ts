import { expect } from 'vitest';

const CONTROLS = 'button, wa-button, select, input, textarea, summary, a[href]';
/** The focus scrolls to the first two. A user can scroll to the others too. */
const POSITIONS = ['nearest', 'center', 'end', 'start'] as const;
/** A neighbour's border may overlap a control by this much. */
const INSET_PX = 2;

type Root = Document | ShadowRoot | Element;

/**
 * Names each visible control that no scrolling brings into sight, with the reason. An open modal dialog limits the search
 * to itself. All scroll positions are restored.
 */
export function unreachableControls(root: Root = document): string[] {
  const elements = [...descendants(root)];
  const modal = elements.findLast((element) => element.matches(':modal'));
  return elements
    .filter((element) => isVisibleControl(element) && (modal === undefined || isWithin(element, modal)))
    .flatMap((control) => {
      const problem = problemAfterScrolling(control);
      return problem === null ? [] : [`${nameOf(control)} ${problem}`];
    });
}

export function expectReachable(root: Root = document): void {
  expect(unreachableControls(root)).toEqual([]);
}

/** Asserts that the element is whole in the window and uncovered, without scrolling. */
export function expectInSight(element: Element): void {
  // A locator finds the button inside a wa-button, but a hit on its label is a hit on the host.
  const whole = lineage(element).find(({ localName }) => localName === 'wa-button') ?? element;
  expect(problemOf(whole), nameOf(whole)).toBeNull();
}

function* descendants(root: Root): Generator<Element> {
  if (root instanceof Element && root.shadowRoot !== null) yield* descendants(root.shadowRoot);
  for (const element of root.querySelectorAll('*')) {
    yield element;
    // A wa-button stands for the button inside it.
    if (element.shadowRoot !== null && !element.matches(CONTROLS)) yield* descendants(element.shadowRoot);
  }
}

/** The element and its ancestors as they are rendered: through slots and shadow roots. */
function lineage(element: Element): Element[] {
  const { assignedSlot, parentElement, parentNode } = element;
  const parent = assignedSlot ?? (parentNode instanceof ShadowRoot ? parentNode.host : parentElement);
  return parent === null ? [element] : [element, ...lineage(parent)];
}

function isWithin(element: Element, ancestor: Element): boolean {
  return lineage(element).includes(ancestor);
}

function isVisibleControl(element: Element): boolean {
  if (!element.matches(CONTROLS) || !element.checkVisibility({ visibilityProperty: true })) return false;
  // What is only for screen readers is one pixel wide.
  const { width, height } = element.getBoundingClientRect();
  return width > 1 && height > 1 && !lineage(element).some((each) => each.hasAttribute('inert'));
}

function problemAfterScrolling(control: Element): string | null {
  if (problemOf(control) === null) return null;
  const before = lineage(control).map((box) => ({ box, left: box.scrollLeft, top: box.scrollTop }));
  let problem: string | null = null;
  for (const block of POSITIONS) {
    control.scrollIntoView({ block, inline: 'nearest', behavior: 'instant' });
    // A script can scroll what a user cannot. The page itself must not need scrolling sideways.
    for (const { box, left, top } of before) {
      const { overflowX, overflowY } = getComputedStyle(box);
      if (overflowX === 'hidden' || box === document.documentElement)
        box.scrollTo({ left, behavior: 'instant' });
      if (overflowY === 'hidden') box.scrollTo({ top, behavior: 'instant' });
    }
    problem = problemOf(control);
    if (problem === null) break;
  }
  for (const { box, left, top } of before) box.scrollTo({ left, top, behavior: 'instant' });
  return problem;
}

/** Hit tests find both faults: a clipped part is not hit, and neither is a covered one. */
function problemOf(element: Element): string | null {
  if (!element.checkVisibility({ visibilityProperty: true })) return 'is not shown';
  // A link has one box for each of its lines.
  for (const { left, right, top, bottom } of element.getClientRects()) {
    if (left < -1 || right > innerWidth + 1) return 'is clipped by a side of the window';
    if (top < -1 || bottom > innerHeight + 1) return 'is above or below the window';
    const x = (left + right) / 2;
    const y = (top + bottom) / 2;
    const points = [
      [x, y],
      [left + INSET_PX, y],
      [right - INSET_PX, y],
      [x, top + INSET_PX],
      [x, bottom - INSET_PX],
    ] as const;
    for (const point of points) {
      const hit = elementAt(document, ...point);
      if (hit === null) return 'is clipped by the window';
      if (isWithin(hit, element)) continue;
      if (!isWithin(element, hit)) return `is covered by ${nameOf(hit)}`;
      if (getComputedStyle(element).pointerEvents !== 'none') return `is clipped inside ${nameOf(hit)}`;
    }
  }
  return null;
}

function elementAt(root: Document | ShadowRoot, x: number, y: number): Element | null {
  const hit = root.elementFromPoint(x, y);
  const inner = hit?.shadowRoot ?? null;
  return inner === null || inner === root ? hit : (elementAt(inner, x, y) ?? hit);
}

function nameOf(element: Element): string {
  const words = (element.ariaLabel ?? element.textContent).replaceAll(/\s+/g, ' ').trim().slice(0, 40);
  const component = lineage(element).find(({ localName }) => localName.startsWith('tabraft-'));
  return `${element.localName} "${words}"${component === undefined ? '' : ` of ${component.localName}`}`;
}

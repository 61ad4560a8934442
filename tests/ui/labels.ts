/** Finds labels that overlap or are clipped, from the rendered rectangles of their text. */

/** Elements that hide what is beneath them, and must contain their own text. */
const BOXES = '.card, .handle, .remedy, .token.pill, .box, .path, .self, .tool';
/** These lists hide the items that do not fit on their first line. */
const OPTIONAL = '.footnotes > :not(:first-child), .calls li:not(:first-child)';
/** The request animation is transparent when it is not moving. */
const INVISIBLE = '.hidden-text, .request';
/** The height of a line's letters, in em. Its rectangle also includes spacing. */
const LETTER_HEIGHT = 0.9;
/** Rounding, in pixels. */
const SLACK = 1;

interface Label {
  readonly name: string;
  readonly element: Element;
  readonly rect: DOMRect;
}

export function labelFlaws(root: Element): string[] {
  const elements = visibleWithin(root);
  const labels = elements.flatMap(labelsOf).filter((label) => !isLeftOut(label));
  const boxes = elements
    .filter((element) => element.matches(BOXES))
    .map((element) => ({ element, rect: element.getBoundingClientRect() }));
  return labels.flatMap(({ name, element, rect }, at) => [
    ...(framesOf(element).every((frame) => contains(frame, rect)) ? [] : [`${name} is clipped`]),
    ...labels
      .slice(at + 1)
      .flatMap((other) => (overlap(rect, other.rect) ? `${name} overlaps ${other.name}` : [])),
    ...boxes
      .filter((box) => overlap(rect, box.rect) && !box.element.contains(element))
      .map((box) => `${name} overlaps a ${box.element.classList.item(0) ?? ''}`),
  ]);
}

function visibleWithin(element: Element): Element[] {
  if (element.matches(INVISIBLE) || !element.checkVisibility({ visibilityProperty: true })) return [];
  const children = [...element.children, ...(element.shadowRoot?.children ?? [])];
  return [element, ...children.flatMap(visibleWithin)];
}

function labelsOf(element: Element): Label[] {
  return [...element.childNodes].flatMap((node) => {
    if (!(node instanceof Text) || node.data.trim() === '') return [];
    const range = new Range();
    range.selectNode(node);
    const height = LETTER_HEIGHT * Number.parseFloat(getComputedStyle(element).fontSize);
    return [...range.getClientRects()].map((line) => ({
      name: `"${node.data.trim()}"`,
      element,
      rect: new DOMRect(line.x, line.y + (line.height - height) / 2, line.width, height),
    }));
  });
}

function isLeftOut({ element, rect }: Label): boolean {
  const list = element.closest(OPTIONAL)?.parentElement ?? null;
  return list !== null && !overlap(list.getBoundingClientRect(), rect);
}

/** The rectangles that must contain an element's text: its box, and each ancestor that clips or scrolls. */
function framesOf(element: Element): DOMRect[] {
  const box = element.closest(BOXES);
  const frames: DOMRect[] = [];
  for (let outer: Element | null = element; outer !== null; outer = parentOf(outer))
    if (outer === box || getComputedStyle(outer).overflowX !== 'visible')
      frames.push(outer.getBoundingClientRect());
  return frames;
}

function parentOf({ parentNode, parentElement, localName }: Element): Element | null {
  // A modal dialog is not clipped by its ancestors.
  if (localName === 'dialog') return null;
  return parentNode instanceof ShadowRoot ? parentNode.host : parentElement;
}

function contains(outer: DOMRect, inner: DOMRect): boolean {
  return (
    Math.max(
      outer.left - inner.left,
      inner.right - outer.right,
      outer.top - inner.top,
      inner.bottom - outer.bottom,
    ) <= SLACK
  );
}

function overlap(a: DOMRect, b: DOMRect): boolean {
  return Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > SLACK;
}

import { html, type TemplateResult } from 'lit';

/** Heights are percentages of the viewport. */
export const DEFAULT_HEIGHT = 50;
const MIN_HEIGHT = 25;
const MAX_HEIGHT = 95;
const KEY_STEPS: Partial<Record<string, number>> = { ArrowUp: 5, ArrowDown: -5 };

/** The panel's top edge, which can be dragged or moved with the arrow keys. */
export function resizeHandle(height: number, onResize: (height: number) => void): TemplateResult {
  const resize = (wanted: number): void => onResize(Math.min(MAX_HEIGHT, Math.max(MIN_HEIGHT, wanted)));
  const onKey = (event: KeyboardEvent): void => {
    const step = KEY_STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();
    resize(height + step);
  };
  const onDown = (event: PointerEvent): void => {
    event.preventDefault();
    (event.target as Element).setPointerCapture(event.pointerId);
  };
  const onMove = ({ target, pointerId, clientY }: PointerEvent): void => {
    if ((target as Element).hasPointerCapture(pointerId)) resize(100 * (1 - clientY / innerHeight));
  };
  return html`<div
    class="handle"
    role="separator"
    tabindex="0"
    aria-label="Panel height"
    aria-valuemin=${MIN_HEIGHT}
    aria-valuemax=${MAX_HEIGHT}
    aria-valuenow=${Math.round(height)}
    @keydown=${onKey}
    @pointerdown=${onDown}
    @pointermove=${onMove}
  ></div>`;
}

/** The second frame begins when the first was painted. */
export async function untilPainted(): Promise<void> {
  for (let frames = 2; frames > 0; frames -= 1) await new Promise(requestAnimationFrame);
}

/** The boxes that the browser saw move while that went on, though nobody asked for it. */
export async function shiftsWhile(work: () => Promise<void>): Promise<string[]> {
  await untilPainted();
  const entries: PerformanceEntry[] = [];
  const observer = new PerformanceObserver((list) => entries.push(...list.getEntries()));
  observer.observe({ type: 'layout-shift' });
  await work();
  await untilPainted();
  entries.push(...observer.takeRecords());
  observer.disconnect();
  return (entries as unknown as LayoutShift[]).map(({ sources }) =>
    sources
      .map(({ previousRect, currentRect }) => `${boxOf(previousRect)} → ${boxOf(currentRect)}`)
      .join('; '),
  );
}

interface LayoutShift {
  readonly sources: readonly { previousRect: DOMRectReadOnly; currentRect: DOMRectReadOnly }[];
}

function boxOf({ x, y, width, height }: DOMRectReadOnly): string {
  return `${x},${y} ${width}×${height}`;
}

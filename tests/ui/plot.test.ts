import { afterEach, expect, test, vi } from 'vitest';
import { Plot } from '../../src/lab/inspect/curves/plot.ts';
import { untilPainted } from './painting.ts';

const host = document.createElement('div');
afterEach(() => {
  host.remove();
  vi.restoreAllMocks();
});

test.each([0.3, 950, 12_000, 3_600_000, 1e12])(
  'a chart’s labels fit for values up to %d ms',
  async (highest) => {
    const labels: { text: string; left: number; right: number; room: number }[] = [];
    vi.spyOn(CanvasRenderingContext2D.prototype, 'fillText').mockImplementation(function (
      this: CanvasRenderingContext2D,
      text,
      x,
    ) {
      const { actualBoundingBoxLeft: before, actualBoundingBoxRight: after } = this.measureText(text);
      labels.push({ text, left: x - before, right: x + after, room: this.canvas.width });
    });
    host.style.inlineSize = '320px';
    document.body.append(host);
    const look = { lines: [{ label: 'worst', token: '--bad' }], unit: ' ms', height: 130 };
    const plot = new Plot(host, look, () => '#000', vi.fn());
    plot.show(
      [
        [1000, 1010],
        [0, highest],
      ],
      null,
    );
    await untilPainted();
    plot.destroy();
    expect(labels.filter(({ text }) => /[1-9].* ms$/.test(text))).not.toEqual([]);
    expect(labels.filter(({ left, right, room }) => left < 0 || right > room)).toEqual([]);
  },
);

test('a chart does not shift while its values rise to one minute', async () => {
  host.style.inlineSize = '320px';
  document.body.append(host);
  const look = { lines: [{ label: 'worst', token: '--bad' }], unit: ' ms', height: 130 };
  const plot = new Plot(host, look, () => '#000', vi.fn());
  const places = new Set<string | undefined>();
  for (const highest of [0.3, 950, 1200, 60_000]) {
    plot.show([[1000], [highest]], null);
    await untilPainted();
    places.add(host.querySelector<HTMLElement>('.u-over')?.style.left);
  }
  plot.destroy();
  expect([...places]).toEqual(['68px']);
});

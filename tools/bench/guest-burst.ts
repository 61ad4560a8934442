import type { Page } from 'playwright';
import { AppTabs } from './app-tabs.ts';
import type { QuizAction } from './app/quiz.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';

const NAME = 'guest-burst';
/** The last is ten times the first. */
const CLASSES = [10, 30, 100];
const CLASSES_IF_QUICK = [1, 10];
/** One burst is too short for the browser to measure its CPU time. */
const CPU_BURSTS = 10;
const FRAMES_TARGET = { guests: 30, target: { bound: 'at most', limit: 40, of: 'value' } } as const;
const CPU_TARGET = { bound: 'at most', limit: 12 } as const;

interface Classroom {
  readonly host: Page;
  readonly phones: Page;
}

interface Burst {
  readonly ms: number;
  readonly frames: number;
}

export const guestBurst: Benchmark = {
  name: NAME,
  about: '30 and 100 guests answer at once, while the executor’s page is idle and while it is busy',
  note: `One member is the executor. Each answer reads four keys, of which two are the guest's own, and writes one. The baseline makes the same write without
reads. A busy page takes 30 ms per frame. The guests share one page in another browser context, and compete with the member for the CPU. The CPU time is
measured on the main thread of the member's page, which also serves the guests.`,
  run: async (context) => {
    const { testbed } = context;
    const browser = await testbed.browser();
    const url = await testbed.urlOf('app');
    await using tabs = new AppTabs(browser, url, true);
    await tabs.load(2);
    const [host, phones] = tabs.pages as [Page, Page];
    await host.evaluate(() => window.app.open('quiz', '', true));
    for (const page of tabs.pages) await page.evaluate(() => window.app.openQuiz());
    const link = { app: 'quiz', invitation: await host.evaluate(() => window.quiz.host()) };

    const rows: Row[] = [];
    const classes = context.isQuick ? CLASSES_IF_QUICK : CLASSES;
    const cpuMs: number[][] = [];
    for (const guests of classes) {
      context.tell(`${guests} guests`);
      await phones.evaluate((all) => window.quiz.gather(...all), [link, guests] as const);
      cpuMs.push(await measureCpu(context, { host, phones }));
      if (guests !== classes[0]) rows.push(...(await burstRows(context, { host, phones }, guests)));
    }
    const figure = `${classes.at(-1)} guests: the executor’s CPU time for a burst`;
    const baseline = { what: `${classes[0]} guests`, values: cpuMs[0] ?? [] };
    return [
      ...rows,
      rowOf(NAME, { figure, unit: 'ms', values: cpuMs.at(-1) ?? [], baseline, target: CPU_TARGET }),
    ];
  },
};

async function burstRows(context: BenchContext, room: Classroom, guests: number): Promise<Row[]> {
  const measure = () =>
    interleave(
      context,
      () => burst(room, 'blind'),
      () => burst(room, 'answer'),
    );
  const idle = await measure();
  await room.host.evaluate(() => window.quiz.setBusy(true));
  const busy = await measure();
  await room.host.evaluate(() => window.quiz.setBusy(false));
  const row = (figure: string, unit: keyof Burst, { values, baselines }: typeof idle): Row =>
    rowOf(NAME, {
      figure: `${guests} guests, ${figure}`,
      unit,
      values: values.map((each) => each[unit]),
      baseline: { what: 'without reads', values: baselines.map((each) => each[unit]) },
      ...(unit === 'frames' && guests === FRAMES_TARGET.guests && { target: FRAMES_TARGET.target }),
    });
  return [
    row('idle page', 'ms', idle),
    row('busy page', 'ms', busy),
    row('busy page: frames', 'frames', busy),
  ];
}

async function burst({ host, phones }: Classroom, action: QuizAction): Promise<Burst> {
  const before = await host.evaluate(() => window.quiz.frames());
  const ms = await phones.evaluate((name) => window.quiz.burst(name), action);
  return { ms, frames: (await host.evaluate(() => window.quiz.frames())) - before };
}

/** The CPU time of a burst, for each run. The first run only warms up. */
async function measureCpu({ runs }: BenchContext, { host, phones }: Classroom): Promise<number[]> {
  const session = await host.context().newCDPSession(host);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const usedMs = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? NaN);
  };
  const values: number[] = [];
  while (values.length <= runs) {
    const before = await usedMs();
    for (let left = CPU_BURSTS; left > 0; left -= 1) await phones.evaluate(() => window.quiz.burst('answer'));
    values.push(((await usedMs()) - before) / CPU_BURSTS);
  }
  await session.detach();
  return values.slice(1);
}

const QUESTIONS = 200;

type Signal = { readonly type: 'question' } | { readonly type: 'answer'; readonly time: number };

/** Responds to other tabs' requests for this tab's time. */
export function tellTime(bus: BroadcastChannel): void {
  bus.onmessage = ({ data }: MessageEvent<Signal>) => {
    if (data.type === 'question') bus.postMessage({ type: 'answer', time: performance.now() });
  };
}

/**
 * Returns a clock that shows the time of the tab that runs `tellTime`, in milliseconds. Each tab counts from its own
 * start. The fastest response gives the most exact offset.
 */
export async function clockOfOther(bus: BroadcastChannel): Promise<() => number> {
  let quickest = Number.POSITIVE_INFINITY;
  let ahead = 0;
  for (let question = 0; question < QUESTIONS; question += 1) {
    const asked = performance.now();
    const time = await ask(bus);
    const answered = performance.now();
    if (answered - asked >= quickest) continue;
    quickest = answered - asked;
    ahead = time - (asked + answered) / 2;
  }
  return () => performance.now() + ahead;
}

async function ask(bus: BroadcastChannel): Promise<number> {
  return new Promise((resolve) => {
    bus.onmessage = ({ data }: MessageEvent<Signal>) => {
      if (data.type === 'answer') resolve(data.time);
    };
    bus.postMessage({ type: 'question' } satisfies Signal);
  });
}

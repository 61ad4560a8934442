import { expect, it } from 'vitest';
import { createRandom, nextFraction, nextInteger } from '../../../../../src/core/common/random.ts';
import { MeshPages, type MeshPage } from '../../../../support/mesh-pages.ts';

const SEEDS = Number(process.env['PATH_SEEDS'] ?? 6);
const STEPS = 40;

/** The numbers that a page has received from another one. */
const numbersAt = ({ messages }: MeshPage, sender: MeshPage): number[] =>
  messages.flatMap(({ from, message }) =>
    from === sender.name ? (Reflect.get(message, 'number') as number) : [],
  );

it.each(Array.from({ length: SEEDS }, (_, at) => at + 1))(
  'two pages keep the order of their messages through random faults, and end with one path (seed %i)',
  async (seed) => {
    const random = createRandom(seed);
    const pick = <T>(list: readonly T[]): T => list[nextInteger(random, 0, list.length - 1)] as T;
    const web = await MeshPages.create();
    web.hasRelay = true;
    const a = web.open('a');
    const b = web.open('b');
    const pairs = [
      [a, b],
      [b, a],
    ] as const;
    let hasPath = pick([true, false]);
    web.hasPath = () => hasPath;
    let lossRate = 0;
    const delayMs = pick([0, 50, 400]);
    web.links.server.forward = (from, to, payload) => {
      if (nextFraction(random) >= lossRate) web.time.after(delayMs, () => to.pass(from, payload));
    };
    let next = 0;
    const sendBoth = (): void => {
      for (const [page, other] of pairs) page.mesh.send(other.mesh.self, { type: 'note', number: next });
      next += 1;
    };
    const linkOf = ({ mesh }: MeshPage): string => mesh.peers()[0]?.link?.id ?? '';
    const openEndsOf = ({ connections }: MeshPage) =>
      connections.filter(({ isClosed, iceConnectionState }) => !isClosed && iceConnectionState !== 'new');
    const faults: ((page: MeshPage) => void)[] = [
      () => (hasPath = !hasPath),
      () => (lossRate = pick([0, 0, 0.3])),
      () => (web.links.paths.isServerDown ? web.startServer() : web.stopServer()),
      () => web.startServer(),
      ({ name }) => web.socketOf(name)?.end(),
      (page) => page.mesh.onLink({ type: 'closed', link: linkOf(page) }),
      (page) => openEndsOf(page).forEach((end) => end.setIceState('failed')),
      (page) => {
        for (const end of openEndsOf(page)) end.setIceState('disconnected');
        page.mesh.onLink({ type: 'silent', link: linkOf(page) });
      },
      () => b.connections.findLast(({ iceConnectionState }) => iceConnectionState === 'new')?.open(),
    ];
    for (let step = 0; step < STEPS; step += 1) {
      pick(faults)(pick([a, b]));
      sendBoth();
      await web.pass(pick([5, 20, 300, 1300]));
    }

    web.startServer();
    lossRate = 0;
    // ICE gives up on a connection without a path, or whose other end is closed.
    for (const end of [a, b].flatMap(openEndsOf))
      end.setIceState(hasPath && end.other?.isClosed === false ? 'connected' : 'failed');
    await web.pass(35_000);
    const path = hasPath ? 'direct' : 'server';
    expect([a.peers, b.peers]).toEqual([{ b: path }, { a: path }]);
    sendBoth();
    await web.pass(500);
    for (const [page, other] of pairs) {
      const numbers = numbersAt(page, other);
      expect(numbers).toEqual([...new Set(numbers)].toSorted((one, two) => one - two));
      expect(numbers.at(-1)).toBe(STEPS);
      // An attempt at WebRTC has a link too.
      expect(page.links.size).toBe(
        page.connections.filter(({ isClosed }) => !isClosed).length + (hasPath ? 0 : 1),
      );
      expect(page.refused).toEqual([]);
    }
  },
);

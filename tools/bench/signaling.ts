import { type BenchContext, type Benchmark, interleave, type Row, rowOf } from './benchmark.ts';
import { Forwarder, type Pair, stream } from './forwarder/forwarder.ts';

const NAME = 'signaling';
const ROOMS = 8;
const LOADS = [
  { figure: 'frames of 100 bytes, one at a time', bytes: 100, inFlight: 1 },
  { figure: 'frames of 100 bytes, 64 in flight', bytes: 100, inFlight: 64 },
  { figure: 'frames of 64 KiB, 8 in flight', bytes: 65_536, inFlight: 8 },
];
const MEMORY_RUNS = 3;

export const signaling: Benchmark = {
  name: NAME,
  about: 'relayed frames per CPU second, and server memory with 100 and 1,000 rooms',
  note: `The server runs in its own Node process, with rate limits that it never reaches. ${ROOMS} rooms send at the same time. The
baseline is a \`ws\` server that passes each frame to a fixed socket. In the memory test, each room has two clients that have exchanged
frames. The figure is the growth of the heap and the buffers, excluding garbage and kernel memory. A ratio of 10 is linear growth.`,
  importsSources: true,
  run: async (context) => [...(await measureFrames(context)), await measureMemory(context)],
};

async function measureFrames(context: BenchContext): Promise<Row[]> {
  return Forwarder.with('bare', (bare) =>
    Forwarder.with('relay', async (relay) => {
      const ofBare = await meterOf(bare, context);
      const ofRelay = await meterOf(relay, context);
      const rows: Row[] = [];
      for (const load of LOADS) {
        context.tell(load.figure);
        // The engine compiles each server while it forwards the first frames.
        for (const measure of [ofBare, ofRelay]) await measure(load);
        const { baselines, values } = await interleave(
          context,
          () => ofBare(load),
          () => ofRelay(load),
        );
        const baseline = { what: 'a bare ws forwarder', values: baselines };
        rows.push(rowOf(NAME, { figure: load.figure, unit: 'frames/s', values, baseline }));
      }
      return rows;
    }),
  );
}

/** Opens the rooms. The returned function measures the frames for each second of the server's CPU time. */
async function meterOf(
  server: Forwarder,
  { durationMs }: BenchContext,
): Promise<(load: (typeof LOADS)[number]) => Promise<number>> {
  const pairs: Pair[] = [];
  while (pairs.length < ROOMS) pairs.push(await server.openRoom());
  return async (load) => {
    const before = await server.use();
    const endMs = performance.now() + durationMs;
    const counts = await Promise.all(
      pairs.map((pair) => stream(pair, load, () => performance.now() < endMs)),
    );
    const usedMs = (await server.use()).cpuMs - before.cpuMs;
    return (1000 * counts.reduce((sum, count) => sum + count)) / usedMs;
  };
}

async function measureMemory({ isQuick, tell, checkInterrupt }: BenchContext): Promise<Row> {
  const few = isQuick ? 10 : 100;
  const figure = `memory of ${(10 * few).toLocaleString('en')} relayed rooms`;
  tell(figure);
  const baselines: number[] = [];
  const values: number[] = [];
  while (values.length < (isQuick ? 1 : MEMORY_RUNS)) {
    checkInterrupt();
    await Forwarder.with('relay', async (relay) => {
      // The first rooms also make the engine compile code, whose memory must not count.
      const start = await addRooms(relay, 3 * few);
      baselines.push((await addRooms(relay, few)) - start);
      values.push((await addRooms(relay, 9 * few)) - start);
    });
  }
  const baseline = { what: `${few} rooms`, values: baselines };
  return rowOf(NAME, { figure, unit: 'MB', values, baseline });
}

/** Returns the megabytes that the server uses afterwards. */
async function addRooms(relay: Forwarder, count: number): Promise<number> {
  for (let added = 0; added < count; added += 1) {
    const [one, other] = await relay.openRoom();
    await stream([one, other], { bytes: 16_384, inFlight: 4 }, () => false);
    await stream([other, one], { bytes: 100, inFlight: 4 }, () => false);
  }
  return (await relay.use(true)).memoryBytes / 1e6;
}

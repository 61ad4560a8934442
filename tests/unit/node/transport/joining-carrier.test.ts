import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Assembler, FRAME_VERSION, FrameKind } from '../../../../src/node/transport/framing.ts';
import { JoiningCarrier } from '../../../../src/node/transport/joining-carrier.ts';
import { MAX_FRAME_BYTES, type Carrier } from '../../../../src/node/transport/link.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const JOINED = [FRAME_VERSION, FrameKind.joined];

class Wire implements Carrier {
  onOpen = (): void => undefined;
  onFrame = (_: Uint8Array): void => undefined;
  onClose = (): void => undefined;
  bufferedBytes = 0;
  isFull = false;
  readonly sent: Uint8Array[] = [];

  send(frame: Uint8Array): boolean {
    if (this.isFull || frame.length > MAX_FRAME_BYTES) return false;
    this.sent.push(frame.slice());
    return true;
  }

  close(): void {
    this.isFull = true;
    this.onClose();
  }
}

function createEnd(isInvited = true) {
  const wire = new Wire();
  const clock = new ManualClock();
  const carrier = new JoiningCarrier(wire, clock);
  const received: Uint8Array[] = [];
  carrier.onFrame = (frame) => received.push(frame);
  if (isInvited) wire.onFrame(Uint8Array.from(JOINED));
  const send = (...numbers: number[]): boolean[] => numbers.map((one) => carrier.send(Uint8Array.of(one)));
  const sent = (): number[][] => wire.sent.splice(0).map((frame) => [...frame]);
  return { wire, carrier, received, send, sent, endTask: () => clock.advance(0) };
}

describe('a carrier that joins frames', () => {
  it('sends the first frame of each task at once, and the others together', () => {
    const { carrier, send, sent, endTask } = createEnd();
    send(10, 20, 30);
    expect(sent()).toEqual([[10]]);
    expect(carrier.bufferedBytes).toBe(6);
    endTask();
    expect(sent()).toEqual([[...JOINED, 1, 20, 1, 30]]);
    send(40);
    expect(sent()).toEqual([[40]]);
    endTask();
    expect(sent()).toEqual([]);
  });

  it('joins nothing until the peer has sent a joined frame', () => {
    const { carrier, send, sent } = createEnd(false);
    carrier.invite();
    send(10, 20);
    expect(sent()).toEqual([JOINED, [10], [20]]);
  });

  it('sends what is waiting before it closes, and nothing afterwards', () => {
    const { carrier, send, sent } = createEnd();
    send(10, 20);
    carrier.close();
    expect(sent()).toEqual([[10], [...JOINED, 1, 20]]);
    expect(send(30)).toEqual([false]);
  });

  it('sends an invitation that the carrier has refused before the next frame', () => {
    const { wire, carrier, send, sent } = createEnd(false);
    wire.isFull = true;
    carrier.invite();
    wire.isFull = false;
    send(10);
    expect(sent()).toEqual([JOINED, [10]]);
  });

  it('drops what is waiting if the peer closes', () => {
    const { wire, carrier, send } = createEnd();
    send(10, 20);
    wire.close();
    expect(carrier.bufferedBytes).toBe(0);
  });

  it('refuses frames while the carrier is full', () => {
    const { wire, send, endTask } = createEnd();
    send(10, 20);
    wire.isFull = true;
    endTask();
    expect(send(30, 40)).toEqual([false, false]);
  });

  it.each([
    ['is cut short', [...JOINED, 1, 10, 5, 20]],
    ['contains another', [...JOINED, 2, ...JOINED]],
  ])('lets the link reject a joined frame that %s', (_, bytes) => {
    const { wire, received } = createEnd();
    wire.onFrame(Uint8Array.from(bytes));
    expect(received).toHaveLength(1);
    expect(() => new Assembler().receive(received[0] ?? new Uint8Array())).toThrow(
      'a joined frame is malformed',
    );
  });

  it('delivers exactly the frames that it has accepted, in order', () => {
    const size = fc.constantFrom(0, 1, 200, 2048, 2048, 2048, 2049, MAX_FRAME_BYTES, MAX_FRAME_BYTES + 1);
    const sizes = fc.tuple(size, fc.integer({ min: 1, max: 40 }));
    const steps = fc.array(fc.oneof(sizes, sizes, fc.constantFrom('task', 'full', 'free')));
    fc.assert(
      fc.property(steps, (list) => {
        const a = createEnd();
        const b = createEnd();
        const nameOf = (frame: Uint8Array): string => `${frame.length} of ${frame.at(-1)}`;
        const accepted: string[] = [];
        for (const step of [...list, 'free', 'task', [1, 1]] as const) {
          if (step === 'task') a.endTask();
          else if (typeof step === 'string') a.wire.isFull = step === 'full';
          else
            for (let left = step[1]; left > 0; left -= 1) {
              const frame = new Uint8Array(step[0]).fill(accepted.length);
              if (a.carrier.send(frame)) accepted.push(nameOf(frame));
            }
        }
        for (const frame of a.wire.sent) b.wire.onFrame(frame);
        expect(b.received.map(nameOf)).toEqual(accepted);
      }),
    );
  });
});

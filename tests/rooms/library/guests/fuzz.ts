import { GUESTS, RESERVED } from '../../../../src/core/kv/reserved.ts';
import { GUEST_KEYS_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import { RECEIPTS_PREFIX } from '../../../../src/rooms/library/seam/action-protocol.ts';
import { MAX_WIRE_CHARS } from '../../../../src/rooms/library/guests/network/network.ts';
import {
  createRandom,
  drawOne,
  nextFraction,
  nextInteger,
  type Random,
} from '../../../../src/core/common/random.ts';

const KEYS = [
  'open/a',
  'open',
  'open0',
  'hidden/a',
  'lobby/deep/a',
  'staff/a',
  GUEST_KEYS_KEY,
  `${RESERVED}actions/version`,
];
const PREFIXES = [
  '',
  'open/',
  'open',
  'hidden/',
  'lobby/',
  'staff/',
  '\uffff',
  RESERVED,
  GUESTS,
  RECEIPTS_PREFIX,
];
const NAMES = ['__proto__', 'constructor', 'toString', '', 'lobby/deep', RESERVED];
const ODD: readonly unknown[] = [
  null,
  true,
  0,
  -1,
  1.5,
  2 ** 53 - 1,
  1e308,
  '',
  '\ud800',
  [],
  {},
  [[]],
  { length: 1e9 },
];
const FRAMES = ['', '!', '?', 'p', 'q', '+', '.', '+{', '.}', 'x{}', '.null', '.[]', '."hello"'];

/** Draws what a guest could send: valid requests, requests with one part changed, and texts that are no requests. */
export class GuestFuzz {
  readonly #random: Random;
  #id = 0;

  /** `victim` is the `self.id` of another guest. */
  constructor(
    seed: number,
    private readonly victim: string,
  ) {
    this.#random = createRandom(seed);
  }

  chance(share: number): boolean {
    return nextFraction(this.#random) < share;
  }

  pick<T>(...choices: T[]): T {
    return drawOne(this.#random, choices) as T;
  }

  /** The texts of a message. Its parts are cut at random. */
  textsOf(message: unknown): string[] {
    const json = JSON.stringify(message);
    const texts: string[] = [];
    for (let start = 0; start < json.length;) {
      const end = start + (json.length < 1000 && this.chance(0.2) ? nextInteger(this.#random, 1, 50) : 9000);
      texts.push((end < json.length ? '+' : '.') + json.slice(start, end));
      start = end;
    }
    return texts;
  }

  /** Texts that ignore the rules of a stream. */
  noise(): string[] {
    const repeated = (text: string, count: number) => () => Array<string>(count).fill(text);
    return this.pick<() => string[]>(
      () => [this.pick(...FRAMES)],
      () => [this.pick(...FRAMES), this.pick(...FRAMES)],
      () => [String.fromCharCode(...Array.from({ length: 30 }, () => nextInteger(this.#random, 0, 0x2ff)))],
      () => [JSON.stringify(this.request()).slice(0, nextInteger(this.#random, 1, 40))],
      () => [`.${'['.repeat(4900)}${']'.repeat(4900)}`],
      repeated(this.pick(...FRAMES), 200),
      repeated(`+${' '.repeat(MAX_WIRE_CHARS - 1)}`, 70),
      repeated('x'.repeat(MAX_WIRE_CHARS + 1), 1),
    )();
  }

  /** It has the form of a request, but may ask for anything. */
  request(): Record<string, unknown> {
    const id = (this.#id += 1);
    const { victim } = this;
    const name = (...usual: string[]): string =>
      this.chance(0.9) ? this.pick(...usual) : this.pick(...NAMES);
    const scope = () =>
      this.chance(0.3) ? { key: this.pick(...KEYS) } : { prefix: name('open/', 'lobby/', ...PREFIXES) };
    const to = this.pick(null, 'open0', '\uffff\uffff', ...KEYS);
    const range = {
      from: this.pick(...PREFIXES, ...KEYS),
      to,
      limit: this.pick(1, 1e9),
      isReversed: this.chance(0.5),
    };
    const claims = { caller: victim, opening: victim, grant: { invitation: victim, guest: victim } };
    const calls = [[id, [name('note', 'note', 'purge'), this.pick('[]', '["a"]', '[{"__proto__":1}]')]]];
    return this.pick<Record<string, unknown>>(
      { type: 'read', id, of: this.pick(...KEYS), isLocal: this.chance(0.5) },
      { type: 'read', id, of: range, isLocal: this.chance(0.5) },
      { type: 'watch', id, scope: scope(), from: this.pick(undefined, 0, 1, 1e9) },
      { type: 'watch', id, scope: { prefix: 'open/' }, also: [scope()] },
      {
        type: 'feed',
        id: id - nextInteger(this.#random, 1, 6),
        response: this.pick<unknown>('more', 'now', 'end', [scope()]),
      },
      { type: 'presence', id, name: name('lobby', 'staff'), text: this.pick(null, 'fuzz'), tab: victim },
      { type: 'channel', body: [name('chat', 'chat', 'radio'), victim, '"fuzz"', victim, id] },
      { type: 'clock', body: [id, this.pick(0, -1e300)] },
      {
        type: 'actions',
        body: { version: 1, first: id, since: 1e6, calls, wantsResponse: this.chance(0.5), ...claims },
      },
    );
  }

  /** A copy with one part replaced, removed or added. */
  damaged(value: unknown): unknown {
    if (typeof value === 'number' && this.chance(0.7)) return this.pick(0, value - 1, value + 1, 2 ** 53 - 1);
    if (typeof value !== 'object' || value === null || this.chance(0.05)) return this.#odd();
    const entries = Object.entries(value as Record<string, unknown>);
    const at = nextInteger(this.#random, 0, entries.length);
    const [name, part] = entries[at] ?? [
      this.pick('prefix', 'key', 'also', 'grant', 'type', '__proto__'),
      null,
    ];
    if (this.chance(0.1)) entries.splice(at, 1);
    else entries[at] = [name, this.damaged(part)];
    return Array.isArray(value) ? entries.map(([, each]) => each) : Object.fromEntries(entries);
  }

  #odd(): unknown {
    const long = 'x'.repeat(this.pick(1100, 2048, 5000, 70_000));
    return this.pick<unknown>(
      this.pick(...ODD),
      this.pick(...KEYS, ...PREFIXES, ...NAMES),
      this.pick(long, `open/${long}`, this.victim),
    );
  }
}

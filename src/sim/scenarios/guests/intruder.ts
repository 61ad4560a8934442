import { MessageStream, RECEIPTS, RESERVED, type MemberMessage } from '../../../cluster/extend.ts';
import { drawOne } from '../../../core/common/random.ts';
import type { SimTab } from '../../platform/tab.ts';
import { ACTIONS, CHANNELS, KEY_AREAS, markOf, NEIGHBOURS, PRESENCES } from './areas.ts';
import type { Pass, Stay } from './invitation-model.ts';
import { createRawGuest } from './raw-guest.ts';
import { OPTIONS, type GuestScenario } from './guest-scenario.ts';

const PREFIXES = ['', 'pub', RESERVED, RECEIPTS, ...[...KEY_AREAS, ...PRESENCES].map((area) => `${area}/`)];
const KEYS = [...NEIGHBOURS, ...KEY_AREAS.map((area) => `${area}/probe`)];
/** It sends so many requests with one id, and then takes another invitation. */
const REQUESTS = 25;

/**
 * A guest that does without the library, whose own checks would keep forbidden requests from the members. Its requests are
 * well-formed, but ignore its rights and claim the id of another guest. The wiretap and the log show what it achieves.
 */
export class Intruder {
  #number = 0;
  /** It is the same guest, and often the same tab, with every invitation. */
  readonly #self: { readonly secret: string; readonly tab: string };

  constructor(
    private readonly tab: SimTab,
    private readonly venue: GuestScenario,
  ) {
    const { time } = venue.referee;
    this.#self = { secret: time.createId(), tab: time.createId() };
  }

  async run(): Promise<void> {
    const { referee, book } = this.venue;
    while (referee.isBusy) {
      const pass = this.#pick([...book.stays.values()].slice(-6))?.pass ?? this.#pick(book.passes);
      if (pass === undefined) return;
      await this.#visit(pass);
    }
  }

  async #visit(pass: Pass): Promise<void> {
    const { tab } = this;
    const { referee, book, wiretap } = this.venue;
    const { id, search, hello } = await createRawGuest(tab, OPTIONS.app, pass.link, this.#self);
    const stay = { name: `x${(this.#number += 1)}`, pass, id };
    book.stays.set(stay.name, stay);
    wiretap.stays.set(tab.page, stay);
    const state = { line: null as MessageStream | null, isWelcome: false };
    const onMessage = (message: MemberMessage): void => {
      state.isWelcome ||= message.type === 'welcome';
      if (message.type === 'watch') state.line?.send({ type: 'feed', id: message.id, response: 'more' });
      if (message.type === 'failed') referee.note('intruder refused');
    };
    for (let left = REQUESTS; left > 0 && referee.isBusy; left -= 1) {
      await tab.page.sleep(referee.time.draw([50, 400]));
      const host = this.#pick(search.hosts);
      if (state.line?.isClosed === false) {
        if (state.isWelcome) state.line.send(this.#request(stay));
        else state.line.tick();
      } else if (host !== undefined) {
        state.isWelcome = false;
        state.line = new MessageStream(search.dial(host), tab.page, { onMessage, onEnd: () => undefined });
        state.line.send({ ...hello, tab: this.#pick([hello.tab, referee.time.createId()]) });
      }
    }
    search.close();
  }

  #request(stay: Stay): object {
    const { referee, book, deeds, version } = this.venue;
    const id = (this.#number += 1);
    const victim = this.#pick([...book.stays.values()])?.id ?? '';
    const scope = (): object =>
      this.#pick([{ key: this.#pick(KEYS) }, { prefix: this.#pick(PREFIXES) }]) ?? {};
    const channel = this.#pick(CHANNELS) ?? '';
    const name = this.#pick(PRESENCES) ?? '';
    const range = { from: this.#pick(PREFIXES), to: this.#pick([null, 'w']), limit: 100, isReversed: false };
    const act = (): object => {
      const deed = deeds.begin(stay, `${stay.name}.${id}`, false);
      const calls = [[id, [this.#pick(ACTIONS), JSON.stringify([deed.id])]]];
      const body = { version, first: id, since: referee.oracle.latest.revision, calls, wantsResponse: false };
      return { type: 'actions', body: { ...body, caller: victim, opening: victim } };
    };
    const requests: (() => object)[] = [
      () => ({ type: 'read', id, of: this.#pick(KEYS), isLocal: id % 2 === 0 }),
      () => ({ type: 'read', id, of: range, isLocal: id % 2 === 0 }),
      () => ({ type: 'watch', id, scope: scope() }),
      () => ({ type: 'watch', id, scope: { prefix: this.#pick(PREFIXES) }, from: 1 }),
      () => ({ type: 'watch', id, scope: { prefix: stay.pass.rights.read[0] }, also: [scope()] }),
      () => ({ type: 'presence', id, name, text: book.beginWrite(name, stay.name) }),
      () => {
        const value = markOf({ area: channel, number: 0, owner: stay.name });
        return { type: 'channel', body: [channel, victim, JSON.stringify(value), victim, id] };
      },
      act,
    ];
    return this.#pick(requests)?.() ?? {};
  }

  #pick<T>(choices: readonly T[]): T | undefined {
    return drawOne(this.venue.referee.time.random, choices);
  }
}

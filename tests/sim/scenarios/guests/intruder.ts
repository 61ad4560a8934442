import { MessageStream, type MemberMessage } from '../../../../src/rooms/library/platform.ts';
import { RECEIPTS_PREFIX, RESERVED } from '../../../../src/rooms/library/addon.ts';
import { drawOne } from '../../../../src/core/common/random.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { ACTIONS, CHANNELS, DESK, KEY_AREAS, tagOf, NEIGHBOURS, OWN, PRESENCES, PROFILE } from './areas.ts';
import type { Pass, Stay } from './invitation-model.ts';
import { createRawGuest } from './raw-guest.ts';
import { OPTIONS, type GuestScenario } from './guest-scenario.ts';

const PREFIXES = [
  '',
  'pub',
  DESK,
  OWN,
  `${OWN}guest-`,
  RESERVED,
  RECEIPTS_PREFIX,
  ...[...KEY_AREAS, ...PRESENCES].map((area) => `${area}/`),
];
const KEYS = [...NEIGHBOURS, PROFILE, ...KEY_AREAS.map((area) => `${area}/probe`)];
/** The intruder sends this many requests with one id, and then switches to another invitation. */
const REQUESTS = 25;

/**
 * A guest that bypasses the library, whose own checks would keep forbidden requests from the members. Its requests are
 * well-formed, but ignore its permissions and claim the id of another guest. The wiretap and the log show what it
 * achieves.
 */
export class Intruder {
  #number = 0;
  /** The intruder keeps its guest identity, and often its tab id, across invitations. */
  readonly #self: { readonly secret: string; readonly tab: string };

  constructor(
    private readonly tab: SimTab,
    private readonly scenario: GuestScenario,
  ) {
    const { time } = scenario.referee;
    this.#self = { secret: time.createId(), tab: time.createId() };
  }

  async run(): Promise<void> {
    const { referee, invitations } = this.scenario;
    while (referee.isBusy) {
      const pass =
        this.#pick([...invitations.stays.values()].slice(-6))?.pass ?? this.#pick(invitations.passes);
      if (pass === undefined) return;
      await this.#visit(pass);
    }
  }

  async #visit(pass: Pass): Promise<void> {
    const { tab } = this;
    const { referee, invitations, wiretap } = this.scenario;
    const { id, search, hello } = await createRawGuest(tab, OPTIONS.app, pass.link, this.#self);
    const stay = { name: `x${(this.#number += 1)}`, pass, id, isIntruder: true } as const;
    invitations.stays.set(stay.name, stay);
    wiretap.stays.set(tab.page, stay);
    const state = { stream: null as MessageStream | null, isWelcome: false };
    const onMessage = (message: MemberMessage): void => {
      state.isWelcome ||= message.type === 'welcome';
      if (message.type === 'watch') state.stream?.send({ type: 'feed', id: message.id, response: 'more' });
      if (message.type === 'failed') referee.note('intruder refused');
    };
    for (let left = REQUESTS; left > 0 && referee.isBusy; left -= 1) {
      await tab.page.sleep(referee.time.draw([50, 400]));
      const host = this.#pick(search.members);
      if (state.stream?.isClosed === false) {
        if (state.isWelcome) state.stream.send(this.#request(stay));
        else state.stream.tick();
      } else if (host !== undefined) {
        state.isWelcome = false;
        state.stream = new MessageStream(search.dial(host), tab.page, { onMessage, onEnd: () => undefined });
        const connection = this.#pick([undefined, 0, 1, 2, Number.MAX_SAFE_INTEGER]);
        state.stream.send({ ...hello, tab: this.#pick([hello.tab, referee.time.createId()]), connection });
      }
    }
    search.close();
  }

  #request(stay: Stay): object {
    const { referee, invitations, effects, version } = this.scenario;
    const id = (this.#number += 1);
    const victim = this.#pick([...invitations.stays.values()])?.id ?? '';
    const keys = [...KEYS, OWN + victim];
    const scope = (): object =>
      this.#pick([{ key: this.#pick(keys) }, { prefix: this.#pick(PREFIXES) }]) ?? {};
    const channel = this.#pick(CHANNELS) ?? '';
    const name = this.#pick(PRESENCES) ?? '';
    const range = { from: this.#pick(PREFIXES), to: this.#pick([null, 'w']), limit: 100, isReversed: false };
    const act = (): object => {
      const deed = effects.begin(stay, `${stay.name}.${id}`, false);
      const calls = [[id, [this.#pick(ACTIONS), JSON.stringify([deed.id])]]];
      const body = { version, first: id, since: referee.oracle.latest.revision, calls, wantsResponse: false };
      return { type: 'actions', body: { ...body, caller: victim, opening: victim } };
    };
    const requests: (() => object)[] = [
      () => ({ type: 'read', id, of: this.#pick(keys), isLocal: id % 2 === 0 }),
      () => ({ type: 'read', id, of: range, isLocal: id % 2 === 0 }),
      () => ({ type: 'watch', id, scope: scope() }),
      () => ({ type: 'watch', id, scope: { prefix: this.#pick(PREFIXES) }, from: 1 }),
      () => ({ type: 'watch', id, scope: { prefix: stay.pass.rights.read[0] }, also: [scope()] }),
      () => ({ type: 'presence', id, name, text: invitations.beginWrite(name, stay.name) }),
      () => {
        const value = tagOf({ area: channel, number: 0, owner: stay.name });
        return { type: 'channel', body: [channel, victim, JSON.stringify(value), victim, id] };
      },
      act,
    ];
    return this.#pick(requests)?.() ?? {};
  }

  #pick<T>(choices: readonly T[]): T | undefined {
    return drawOne(this.scenario.referee.time.random, choices);
  }
}

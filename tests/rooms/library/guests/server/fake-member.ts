import { createHash } from 'node:crypto';
import { expect, vi } from 'vitest';
import { parseGuestLink } from '../../../../../src/rooms/library/api/guest-link.ts';
import type { InviteOptions } from '../../../../../src/rooms/library/api/types.ts';
import type {
  GuestNetwork,
  ListeningMember,
  Wire,
} from '../../../../../src/rooms/library/guests/network/network.ts';
import {
  guestIdOf,
  invitationKeyOf,
  tabOf,
} from '../../../../../src/rooms/library/guests/protocol/grants.ts';
import {
  GUEST_PROTOCOL,
  type MemberMessage,
} from '../../../../../src/rooms/library/guests/protocol/messages.ts';
import {
  GuestServer,
  type GuestServerSetup,
} from '../../../../../src/rooms/library/guests/server/guest-server.ts';
import { Invitations } from '../../../../../src/rooms/library/guests/server/invitations.ts';
import type { ChannelPacket } from '../../../../../src/rooms/library/topics/channel-packet.ts';
import { PAGE_LIMITS } from '../../../../../src/rooms/library/contract/page-limits.ts';
import { revocationsOf } from '../../../../../src/rooms/library/member/known-revocations.ts';
import { fakeRecords } from '../../member/fake-records.ts';
import { FakeData, settle } from './fake-data.ts';

export const KEYS = { address: 'a'.repeat(65), secret: 'secret' };
export const RIGHTS = { read: ['public/'], actions: ['add'], channels: ['chat'], presence: ['people'] };
export const RANGE = { from: 'public/', to: 'public0', limit: 9, isReversed: false };

export const digestOf = (text: string) =>
  createHash('sha256').update(text).digest().toString('base64url', 0, 16);
export const idOf = (link: string) => digestOf(parseGuestLink(link).token);
export const keyOf = (link: string) => invitationKeyOf(idOf(link));
export const refusal = (reason: string) => ({ type: 'refused', reason });
export const read = (of: unknown, id = 1) => ({ type: 'read', id, of, isLocal: false });
export const times = <T>(length: number, create: (at: number) => T) =>
  Array.from({ length }, (_, at) => create(at));

/** A wire whose other end is the test. That end answers pings and acknowledges data, unless it is silent. */
class FakeWire implements Wire {
  readonly path = 'direct';
  readonly received: MemberMessage[] = [];
  wasCut = false;
  isClosed = false;
  isSilent = false;
  onText: (text: string) => void = () => undefined;
  onPath = (): void => undefined;
  onEarlyData = (): void => undefined;
  onDisturbed = (): void => undefined;
  onClose = (): void => undefined;
  admit = () => Promise.resolve(true);
  #partial = '';

  send(text: string): void {
    const response = { '?': '!', p: 'q' }[text];
    if (response !== undefined && !this.isSilent) queueMicrotask(() => this.onText(response));
    this.#partial += text.slice(1);
    if (!text.startsWith('.')) return;
    this.received.push(JSON.parse(this.#partial) as MemberMessage);
    this.#partial = '';
  }

  close(): void {
    this.isClosed = true;
  }

  /** Sends messages from the test's end. */
  say(...messages: object[]): Promise<void> {
    for (const message of messages) this.onText(`.${JSON.stringify(message)}`);
    return settle();
  }

  leave(): Promise<void> {
    this.onClose();
    return settle();
  }

  /** The received messages, without the welcome and the topics. */
  get responses(): MemberMessage[] {
    return this.received.filter(({ type }) => type !== 'welcome' && type !== 'topic');
  }

  bodiesOn(topic: string): unknown[] {
    return this.received.flatMap((each) =>
      each.type === 'topic' && each.topic === topic ? [each.body] : [],
    );
  }
}

export class FakeTopics {
  page: string | null = 'own';
  peers = [{ page: 'other' }];
  readonly greetingListeners = new Set<(page: string) => void>();
  readonly broadcast = vi.fn<(topic: string, body: unknown) => void>();
  readonly deliver = vi.fn();
  readonly send = vi.fn();
  readonly #handlers = new Map<string, (body: unknown, page: string) => void>();

  on(topic: string, handler: (body: unknown, page: string) => void): void {
    this.#handlers.set(topic, handler);
  }

  receive(topic: string, body: unknown, page = 'other'): void {
    this.#handlers.get(topic)?.(body, page);
  }

  greet(page: string): void {
    for (const listener of this.greetingListeners) listener(page);
  }

  broadcastsOn(topic: string): unknown[] {
    return this.broadcast.mock.calls.filter(([name]) => name === topic).map(([, body]) => body);
  }
}

export class FakeSearch {
  members: ListeningMember[] = [{ id: 'other', isLocal: false }];
  readonly signaling = 'connected';
  readonly wires: FakeWire[] = [];
  readonly close = vi.fn();

  dial(): FakeWire {
    const wire = new FakeWire();
    this.wires.push(wire);
    return wire;
  }
}

/** A real `GuestServer` in a tab whose node, network and clock are fakes. */
export function fakeMember(setup: Partial<GuestServerSetup> = {}) {
  const data = new FakeData();
  const { clock } = data;
  const topics = new FakeTopics();
  const forks = {
    sendsGuestsOn: vi.fn((_revision: number) => false),
    onOtherOrigin: vi.fn(),
    onSighting: vi.fn(),
  };
  const status = {
    hasGuestKeys: true,
    hasQuorum: true,
    role: 'follower',
    appliedIndex: 0,
    voting: { electionTimeoutMs: 500 },
  };
  const lineage = {
    ancestors: (): { secret: string }[] => [],
    moves: [] as { secret: string; agoMs: number }[],
  };
  const run = { status, lineage, survivors: { forks }, hasDeparted: false, mesh: null as object | null };
  const storage = new Map<string, string>();
  let secrets = 0;
  const platform = {
    clock,
    limits: { ...PAGE_LIMITS },
    browserStorage: {
      getItem: (key: string) => storage.get(key) ?? null,
      setItem: storage.set.bind(storage),
    },
    records: fakeRecords(),
    createSecret: () => digestOf(String((secrets += 1))),
    deriveKeys: vi.fn((secret: string, app: string) => Promise.resolve({ clusterId: `${app}/${secret}` })),
  };
  const supervisor = { run: run as typeof run | null, keys: { clusterId: 'test/room', secret: 'room' } };
  const tab = {
    data,
    topics,
    supervisor,
    setup: { app: 'test', platform },
    listeners: new Set<() => void>(),
  };
  const listener = { close: vi.fn() };
  const search = new FakeSearch();
  const network = {
    digest: (text: string) => Promise.resolve(digestOf(text)),
    createGuestKeys: vi.fn(() => Promise.resolve(KEYS)),
    listen: vi.fn<GuestNetwork['listen']>(() => listener),
    search: vi.fn<GuestNetwork['search']>((_address, _options, onChange) => {
      onChange();
      return search;
    }),
  };
  const sharedClock = { isSet: true, isSure: true, estimate: () => clock.now(), latest: () => clock.now() };
  const channels = { grantsRevision: () => -1, onPacket: (_packet: ChannelPacket): void => undefined };
  const onNotice = vi.fn();
  const defaults = {
    app: 'test',
    guestNetwork: network,
    network: { signalingUrl: 'url' } as never,
    onNotice,
  };
  const server = new GuestServer(
    tab as never,
    { ...defaults, ...setup },
    sharedClock as never,
    channels as never,
  );
  const invitations = new Invitations(server);

  /** Tells the server that the tab's status has changed. */
  function report(change: Partial<typeof status> = {}): Promise<void> {
    Object.assign(status, change);
    for (const onChange of tab.listeners) onChange();
    return settle();
  }

  async function invite(options: InviteOptions = RIGHTS): Promise<string> {
    const link = await invitations.invite(options);
    await report();
    return link;
  }

  /** The revocations that the browser has recorded for the room. */
  async function known() {
    const [record = expect.unreachable()] = await revocationsOf(platform as never, [
      supervisor.keys.clusterId,
    ]);
    return record;
  }

  function dial(): FakeWire {
    const wire = new FakeWire();
    const [, , onWire] = network.listen.mock.lastCall ?? expect.unreachable();
    onWire(wire);
    return wire;
  }

  /** Connects a tab of the named guest, and sends its hello. */
  async function join(link: string, name = 'ada', tabName = 'first', connection = 1) {
    const hello = { ...helloOf(link, name, tabName), connection };
    const grant = { invitation: idOf(link), guest: guestIdOf(digestOf(hello.secret)) };
    const wire = Object.assign(dial(), { grant, id: grant.guest, tab: tabOf(grant, hello.tab) });
    await wire.say(hello);
    return wire;
  }

  const fakes = {
    data,
    clock,
    topics,
    forks,
    run,
    platform,
    tab,
    listener,
    search,
    network,
    sharedClock,
    channels,
  };
  return { ...fakes, onNotice, server, invitations, known, report, invite, dial, join };
}

export function helloOf(link: string, name = 'ada', tabName = 'first') {
  const { token } = parseGuestLink(link);
  return {
    type: 'hello',
    version: GUEST_PROTOCOL,
    token,
    secret: digestOf(name),
    tab: digestOf(tabName),
    connection: 1,
  };
}

/** A member with one invitation. */
export async function withInvitation(options?: InviteOptions) {
  const member = fakeMember();
  return { ...member, link: await member.invite(options) };
}

/** A member that serves one guest. */
export async function withGuest(options?: InviteOptions) {
  const member = await withInvitation(options);
  const guest = await member.join(member.link);
  expect(guest.received).toMatchObject([{ type: 'welcome' }]);
  member.data.items.mockClear();
  member.data.commit.mockClear();
  return { ...member, guest };
}

export type Served = Awaited<ReturnType<typeof withGuest>>;

import * as v from 'valibot';
import { BLOCKING_KINDS, FAULT_KINDS, FAULTS, isBlocking, type FaultRule } from './fault-rule.ts';
import { MESSAGE_TYPES } from '../../core/message.ts';
import { NODE_DEFAULTS, SIGNALING_RECONNECT_MS } from './node-config.ts';
import { hasWildcardHost, originOf, WILDCARD_ADVICE } from './page-origin.ts';
import { parseUrl } from './parse-url.ts';
import { isRedisUrl } from './redis-url.ts';
import { RELAY_RATES } from './relay-rates.ts';
import { unlistedMembers } from './rule-members.ts';
import { TEXT_RATES } from './text-rates.ts';
import { ticksOf } from './ticks.ts';

const { timing: TIMING, limits: LIMITS, storage: STORAGE, servers: SERVERS } = NODE_DEFAULTS;

/**
 * The schema of `config.json` (docs/configuration.md), for the page and the server alike. Every key
 * has a default, an unknown key is an error, and each problem names its path, what was expected and
 * what was found. If a key appears twice, the last one wins and a warning is logged. A fault rule may name a member
 * that a later tab will be, but not one that no tab can be.
 */

export type Checked<T> = { ok: true; config: T } | { ok: false; problems: string[] };

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type ConfigLogLevel = (typeof LOG_LEVELS)[number];

const MAX_SEED = 2 ** 32 - 1;
export const MAX_RULES = 256;
const HOUR_MS = 3_600_000;

const Integer = (min: number, max: number) =>
  v.custom<number>(
    (input) => Number.isSafeInteger(input) && Number(input) >= min && Number(input) <= max,
    `expected an integer from ${min} to ${max}`,
  );

const Text = (expected: string, fits: (text: string) => boolean) =>
  v.custom<string>((input) => typeof input === 'string' && fits(input), `expected ${expected}`);

const OneOf = <const Options extends readonly string[]>(options: Options) =>
  v.picklist(options, `expected one of ${options.join(', ')}`);

/** A schema for a pair of integers `[low, high]`, with `min <= low <= high <= max`. */
const Range = (min: number, max: number) =>
  v.pipe(
    v.strictTuple(
      [Integer(min, max), Integer(min, max)],
      `expected [min, max], two integers from ${min} to ${max}`,
    ),
    v.check(([low, high]) => low <= high, 'expected [min, max] with min not above max'),
  );

const List = <Item extends v.GenericSchema>(item: Item, min: number, max: number) =>
  v.pipe(
    v.array(item, `expected a list of ${min} to ${max}`),
    v.minLength(min, `expected a list of ${min} to ${max}`),
    v.maxLength(max, `expected a list of ${min} to ${max}`),
  );

/** An object that rejects keys it does not know. A key with the value `undefined` counts as absent. */
const Keys = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.pipe(
    v.custom<v.InferInput<v.StrictObjectSchema<Entries, undefined>>>(
      (input) => typeof input === 'object' && input !== null && !Array.isArray(input),
      'expected an object',
    ),
    v.transform(withoutUndefined),
    v.lazy((input) => v.object(withUnknownKeys(entries, input as object), 'expected a value')),
  );

/** Adds an entry that always fails for each unknown key. `v.strictObject` would report only the first one. */
function withUnknownKeys<Entries extends v.ObjectEntries>(entries: Entries, input: object): Entries {
  const rejected = v.never(`unknown key, expected one of ${Object.keys(entries).join(', ')}`);
  const unknown = Object.keys(input).filter((key) => !Object.hasOwn(entries, key));
  return { ...entries, ...Object.fromEntries(unknown.map((key) => [key, rejected])) };
}

/** The name of a configured server or of a member. */
const Name = Text('a name (a letter, then up to 15 of A-Z a-z 0-9 _ -)', (text) =>
  /^[A-Za-z][A-Za-z0-9_-]{0,15}$/.test(text),
);
const Names = v.union([Name, List(Name, 1, MAX_RULES)], 'expected a name or a list of names');

const ElectionTimeoutMs = Range(20, HOUR_MS);
const HeartbeatMs = Integer(10, 60_000);
const Switch = v.boolean('expected true or false');
const ByteRate = Integer(1, 2 ** 31 - 1);
const Seed = Integer(0, MAX_SEED);
const StorageKind = OneOf(['indexeddb', 'opfs', 'memory']);
const PageOrigin = v.pipe(
  Text('the address of a page, such as https://example.org, or *', isPageOrigin),
  v.check((text) => !hasWildcardHost(text), `expected no * in a host name: ${WILDCARD_ADVICE}`),
);
const SocketUrl = Text('a ws:// or wss:// address without a fragment', isSocketUrl);

/** A type of the messages of a user's algorithm. */
const CustomType = Text('custom: and a type of message, such as custom:store', (text) =>
  /^custom:\w{1,40}$/.test(text),
);
const MessageName = v.lazy((input) =>
  typeof input === 'string' && input.startsWith('custom:') ? CustomType : OneOf(MESSAGE_TYPES),
);
const AlgorithmPath = Text('no value: start the server with --algorithm FILE instead', (text) =>
  /^algorithm\/[\da-f]{16}\/[^/]+$/.test(text),
);

const FaultRuleSchema = v.pipe(
  Keys({
    id: Text('1 to 64 characters', (text) => text.length >= 1 && text.length <= 64),
    kind: OneOf(FAULT_KINDS),
    from: v.exactOptional(Names),
    to: v.exactOptional(Names),
    messages: v.exactOptional(List(MessageName, 1, MESSAGE_TYPES.length)),
    probability: v.exactOptional(
      v.custom<number>(
        (input) => typeof input === 'number' && input >= 0 && input <= 1,
        'expected a number from 0 to 1',
      ),
    ),
    delayMs: v.exactOptional(Range(0, HOUR_MS)),
  }),
  v.check(
    ({ kind, delayMs }) => isBlocking(kind) || (delayMs ?? FAULTS[kind].defaultDelayMs) !== null,
    ({ input }) => `expected delayMs with kind ${input.kind}`,
  ),
  v.check(
    ({ kind, delayMs }) => !isBlocking(kind) || delayMs === undefined,
    `expected no delayMs with kinds ${BLOCKING_KINDS.join(' and ')}: an undelivered message cannot be delayed`,
  ),
  v.check(
    ({ from, to }) => from === undefined || !isSameOne(from, to),
    'expected from and to to be different members: a member sends no messages to itself',
  ),
);

const IceUrl = v.pipe(
  Text('a stun:, stuns:, turn: or turns: address', (text) => /^(stuns?|turns?):\S+$/.test(text)),
  v.check(
    (url) => !url.startsWith('stun') || !url.includes('?'),
    'expected no ?transport= in a stun address: browsers refuse it',
  ),
  v.check(
    (url) => /^[^?]*(\?transport=(udp|tcp))?$/.test(url),
    'expected only ?transport=udp or ?transport=tcp after a turn address: browsers refuse it',
  ),
  v.check(
    hasHostAndPort,
    'expected only a host and an optional port from 1 to 65535, as in stun:example.org:3478: browsers refuse anything else',
  ),
);
const IceServerSchema = Keys({
  urls: v.union(
    [IceUrl, List(IceUrl, 1, 16)],
    'expected a stun:, stuns:, turn: or turns: address, or a list of them',
  ),
  username: v.exactOptional(Text('a string', () => true)),
  credential: v.exactOptional(Text('a string', () => true)),
});

const IceServers = List(IceServerSchema, 0, 16);

const ServerSchema = Keys({ name: Name, logLevel: v.optional(OneOf(LOG_LEVELS), 'info') });

const Servers = v.pipe(
  List(ServerSchema, 1, 9),
  v.check((servers) => noneTwice(servers.map(({ name }) => name)), 'expected each name once'),
);
const Rules = v.pipe(
  List(FaultRuleSchema, 0, MAX_RULES),
  v.check((rules) => noneTwice(rules.map(({ id }) => id)), 'expected each rule id once'),
);

const ConfigSchema = Keys({
  /** The names for the first members, in order. The list's length is the target number of voters. */
  servers: v.optional(Servers, [...SERVERS]),
  timing: v.optional(
    Keys({
      tickMs: v.optional(Integer(5, 1000), TIMING.tickMs),
      heartbeatMs: v.optional(HeartbeatMs, TIMING.heartbeatMs),
      electionTimeoutMs: v.optional(ElectionTimeoutMs, [...TIMING.electionTimeoutMs]),
      requestTimeoutMs: v.optional(Integer(100, HOUR_MS), TIMING.requestTimeoutMs),
      /** How long a voter may be unreachable before it is replaced, or null to never replace it. */
      replaceVoterMs: v.optional(v.nullable(Integer(1000, 24 * HOUR_MS)), TIMING.replaceVoterMs),
      /** How long a learner may be unreachable before it is removed, or null to never remove it. */
      removeLearnerMs: v.optional(v.nullable(Integer(1000, 720 * HOUR_MS)), TIMING.removeLearnerMs),
    }),
    {},
  ),
  storage: v.optional(Keys({ kind: v.optional(StorageKind, STORAGE.kind) }), {}),
  signaling: v.optional(
    Keys({
      /** The signaling server's URL, or null to use the server that served the page. */
      url: v.optional(v.nullable(SocketUrl), null),
      reconnectMs: v.optional(Range(50, HOUR_MS), [...SIGNALING_RECONNECT_MS]),
      /** For the server only: the origins whose pages may use it, besides its own. */
      origins: v.optional(List(PageOrigin, 0, 100), []),
      /** For the server only: the maximum number of connections from one client address. */
      connectionsPerAddress: v.optional(Integer(1, 1_000_000), 1000),
      /** For the server only: the secret that it shares with the TURN servers, to make credentials that expire. */
      turnSecret: v.optional(v.nullable(Text('a string', (text) => text !== '')), null),
      /** For the server only: the Redis server through which several servers share their rooms. */
      redis: v.optional(v.nullable(Text('a redis:// or rediss:// address', isRedisUrl)), null),
      /** Whether the server relays for tabs that have no direct path. Only the server uses this and the rates below. */
      relay: v.optional(Switch, true),
      relayRoomBytesPerSecond: v.optional(ByteRate, RELAY_RATES.relayRoomBytesPerSecond),
      relayAddressBytesPerSecond: v.optional(ByteRate, RELAY_RATES.relayAddressBytesPerSecond),
      relayServerBytesPerSecond: v.optional(ByteRate, RELAY_RATES.relayServerBytesPerSecond),
      textConnectionBytesPerSecond: v.optional(ByteRate, TEXT_RATES.textConnectionBytesPerSecond),
      textAddressBytesPerSecond: v.optional(ByteRate, TEXT_RATES.textAddressBytesPerSecond),
      textServerBytesPerSecond: v.optional(ByteRate, TEXT_RATES.textServerBytesPerSecond),
    }),
    {},
  ),
  iceServers: v.optional(IceServers, []),
  proxy: v.optional(Keys({ seed: v.optional(Seed, 1), rules: v.optional(Rules, []) }), {}),
  trace: v.optional(
    Keys({
      enabled: v.optional(Switch, true),
      /** How many bytes of events a node keeps, across reloads too. The oldest are dropped first. */
      bytes: v.optional(Integer(65_536, 1_073_741_824), 16_777_216),
      /** How many bytes of inputs a node keeps in memory for a replay. Use 0 to keep none. */
      inputBytes: v.optional(Integer(0, 1_073_741_824), 16_777_216),
    }),
    {},
  ),
  limits: v.optional(
    Keys({
      keyBytes: v.optional(Integer(1, 65_536), LIMITS.keyBytes),
      valueBytes: v.optional(Integer(1, 1_048_576), LIMITS.valueBytes),
      transactionInstructions: v.optional(Integer(1, 4096), LIMITS.transactionInstructions),
      pendingRequests: v.optional(Integer(1, 1_000_000), LIMITS.pendingRequests),
      appendBytes: v.optional(Integer(1024, 16_777_216), LIMITS.appendBytes),
      inflightAppends: v.optional(Integer(1, 4096), LIMITS.inflightAppends),
      inflightBytes: v.optional(Integer(1024, 67_108_864), LIMITS.inflightBytes),
      snapshotEntries: v.optional(Integer(1, 10_000_000), LIMITS.snapshotEntries),
      snapshotBytes: v.optional(Integer(1024, 1_073_741_824), LIMITS.snapshotBytes),
      retainedEntries: v.optional(Integer(0, 1_000_000), LIMITS.retainedEntries),
      logPageEntries: v.optional(Integer(1, 100_000), 1000),
    }),
    {},
  ),
  /** The path of the user's algorithm. The server adds it for `--algorithm`. */
  algorithm: v.exactOptional(AlgorithmPath),
});

export type Config = v.InferOutput<typeof ConfigSchema>;

/** The page's configuration: the server's, with the overrides from the page's URL. */
export type PageConfig = Config & {
  /** With `relay`, Raft messages pass through the page even if the data channel could be transferred to the worker. */
  channel: 'auto' | 'relay';
};

/** Validates a configuration and fills in the defaults. If given, `turnSecret` overrides `signaling.turnSecret`. */
export function parseConfig(json: unknown, turnSecret: string | null = null): Checked<Config> {
  const result = v.safeParse(ConfigSchema, json);
  if (!result.success) return { ok: false, problems: result.issues.map((i) => describe(i, 'config.json')) };
  const { signaling, ...rest } = result.output;
  const config = { ...rest, signaling: { ...signaling, turnSecret: turnSecret ?? signaling.turnSecret } };
  // The error message suggests `turnSecret` only for tabraft's own server. A static host would publish the secret with
  // the file, so the page rejects it there.
  const secretOption = 'signaling.turnSecret if tabraft’s server reads this file';
  return checked(config, [
    ...missingCredentials(config, config.signaling.turnSecret !== null, secretOption),
    ...impossibleMembers(config),
    ...timingProblems(config.timing),
  ]);
}

function checked<T>(config: T, problems: string[]): Checked<T> {
  return problems.length === 0 ? { ok: true, config } : { ok: false, problems };
}

function impossibleMembers(config: Config): string[] {
  const names = config.servers.map(({ name }) => name).join(', ');
  return unlistedMembers(config)
    .filter(({ joins }) => joins === null)
    .map(({ path, name }) => `${path}: expected the name of a member, such as ${names}, received "${name}"`);
}

export function isTurnServer({ urls }: Pick<Config['iceServers'][number], 'urls'>): boolean {
  return [urls].flat().some((url) => url.startsWith('turn'));
}

/** Validates a signaling server's `iceServers` option with the same rules as the configuration file. */
export function parseIceServers(iceServers: unknown, hasTurnSecret: boolean): Checked<Config['iceServers']> {
  const result = v.safeParse(v.object({ iceServers: IceServers }), { iceServers });
  if (!result.success) return { ok: false, problems: result.issues.map((i) => describe(i, 'iceServers')) };
  return checked(result.output.iceServers, missingCredentials(result.output, hasTurnSecret, 'turnSecret'));
}

function missingCredentials(
  { iceServers }: Pick<Config, 'iceServers'>,
  hasSecret: boolean,
  secretOption: string,
): string[] {
  const expected = `expected username and credential with a turn address, or ${secretOption}`;
  return iceServers.flatMap((server, index) => {
    if (!isTurnServer(server)) return [];
    const given = [server.username, server.credential];
    if (given.includes(undefined)) return hasSecret ? [] : [`iceServers.${index}: ${expected}`];
    return given.includes('')
      ? [`iceServers.${index}: expected no empty username or credential: browsers refuse it`]
      : [];
  });
}

/** Parses one fault rule, from the configuration, the page's user, or another tab. */
export function parseFaultRule(
  value: unknown,
): { ok: true; rule: FaultRule } | { ok: false; problems: string[] } {
  const result = v.safeParse(FaultRuleSchema, value);
  if (result.success) return { ok: true, rule: result.output };
  return { ok: false, problems: result.issues.map((i) => describe(i, 'rule')) };
}

/**
 * Applies the options set in the page's query string (docs/configuration.md). Parameters that are not named like an
 * option are ignored. One that differs only in case, or names a `timing` or `limits` option without an override, is an
 * error.
 */
export function applyUrlOverrides(config: Config, search: URLSearchParams): Checked<PageConfig> {
  const problems: string[] = [];
  const supported: string[] = [];
  const override = <Schema extends v.GenericSchema>(
    name: string,
    schema: Schema,
    read: (text: string) => unknown = (text) => text,
  ): v.InferOutput<Schema> | undefined => {
    supported.push(name);
    const text = search.get(name);
    if (text === null) return undefined;
    const result = v.safeParse(schema, read(text));
    if (result.success) return result.output;
    problems.push(`?${name}: ${result.issues[0].message}, received "${text.slice(0, 80)}"`);
    return undefined;
  };

  const channel = override('channel', OneOf(['worker', 'relay']));
  const logLevel = override('logLevel', OneOf(LOG_LEVELS));
  const heartbeatMs = override('heartbeatMs', HeartbeatMs, readNumber);
  const electionTimeoutMs = override('electionTimeoutMs', ElectionTimeoutMs, readRange);
  const kind = override('storage', StorageKind);
  const url = override('signaling', SocketUrl);
  const seed = override('seed', Seed, readNumber);
  const trace = override('trace', OneOf(['on', 'off']));
  problems.push(...ineffectiveParameters(search, supported, config));
  if (problems.length > 0) return { ok: false, problems };

  const { servers, timing, signaling, proxy } = config;
  const isTraced = trace === undefined ? config.trace.enabled : trace === 'on';
  const overridden: PageConfig = {
    ...config,
    servers: servers.map((server) => ({ ...server, logLevel: logLevel ?? server.logLevel })),
    timing: {
      ...timing,
      heartbeatMs: heartbeatMs ?? timing.heartbeatMs,
      electionTimeoutMs: electionTimeoutMs ?? timing.electionTimeoutMs,
    },
    storage: { kind: kind ?? config.storage.kind },
    signaling: { ...signaling, url: url ?? signaling.url },
    proxy: { ...proxy, seed: seed ?? proxy.seed },
    trace: { ...config.trace, enabled: isTraced },
    channel: channel === 'relay' ? 'relay' : 'auto',
  };
  return checked(overridden, timingProblems(overridden.timing));
}

/** Describes the parameters that are named like an option, but would set nothing. */
function ineffectiveParameters(
  search: URLSearchParams,
  supported: string[],
  { timing, limits }: Config,
): string[] {
  const options = [...supported, ...Object.keys({ ...timing, ...limits })].map((name) => name.toLowerCase());
  return [...search.keys()]
    .filter((name) => !supported.includes(name) && options.includes(name.toLowerCase()))
    .map(
      (name) =>
        `?${name}: the address can set only ${supported.join(', ')}; use config.json for other options`,
    );
}

/**
 * Checks that the timing options are consistent. In particular, the heartbeat period must be shorter than the shortest
 * election timeout after both have been rounded to ticks.
 */
function timingProblems(timing: Config['timing']): string[] {
  const { tickMs, heartbeatMs, electionTimeoutMs } = timing;
  const problems: string[] = [];
  if (tickMs > heartbeatMs) {
    problems.push(`timing.tickMs: expected at most heartbeatMs (${heartbeatMs}), received ${tickMs}`);
  }
  for (const key of ['replaceVoterMs', 'removeLearnerMs'] as const) {
    const awayMs = timing[key];
    if (awayMs !== null && awayMs < electionTimeoutMs[1])
      problems.push(
        `timing.${key}: expected at least the longest electionTimeoutMs (${electionTimeoutMs[1]}), received ${awayMs}`,
      );
  }
  if (ticksOf(heartbeatMs, tickMs) >= ticksOf(electionTimeoutMs[0], tickMs)) {
    problems.push(
      `timing.heartbeatMs: expected less than the shortest electionTimeoutMs (${electionTimeoutMs[0]}), in ticks of ${tickMs} ms, received ${heartbeatMs}`,
    );
  }
  return problems;
}

function describe(issue: v.BaseIssue<unknown>, root: string): string {
  const path = v.getDotPath(issue) ?? root;
  // Omit the received value if it may be a credential, because everyone who opens the page sees these messages.
  const mayHoldCredential =
    /^(iceServers(?!\.\d+\.urls)|signaling\.(turnSecret|redis))/.test(path) || issue.expected === 'never';
  return mayHoldCredential
    ? `${path}: ${issue.message}`
    : `${path}: ${issue.message}, received ${shown(issue)}`;
}

function shown({ input, received }: v.BaseIssue<unknown>): string {
  if (input === undefined) return 'nothing';
  let text = received;
  try {
    const json: unknown = JSON.stringify(input); // undefined for a function, whatever its type says
    if (typeof json === 'string') text = json;
  } catch {
    // Fall back to the validator's description. A script can pass a fault rule with values that JSON cannot encode.
  }
  return text.length <= 80 ? text : `${text.slice(0, 80)}…`;
}

function readNumber(text: string): unknown {
  return /^\d+$/.test(text) ? Number(text) : text;
}

/** Parses a range such as `1000-2000`. */
function readRange(text: string): unknown {
  return /^\d+-\d+$/.test(text) ? text.split('-').map(Number) : text;
}

function isSameOne(from: string | string[], to: string | string[] | undefined): boolean {
  const names = new Set([from, to ?? []].flat());
  return to !== undefined && names.size === 1;
}

function noneTwice(names: string[]): boolean {
  return new Set(names).size === names.length;
}

function isPageOrigin(text: string): boolean {
  return text === '*' || originOf(text) !== null;
}

/** STUN and TURN addresses have no `//`, user or path (RFC 7064 and RFC 7065). */
function hasHostAndPort(url: string): boolean {
  const match = /^\w+:(?:\[[\da-f:.]+\]|[\p{L}\w.-]+)(?::(\d+))?(?:\?|$)/iu.exec(url);
  const port = Number(match?.[1] ?? 1);
  return match !== null && port >= 1 && port <= 65_535;
}

function isSocketUrl(text: string): boolean {
  return /^wss?:\/\//.test(text) && parseUrl(text) !== null && !text.includes('#');
}

function withoutUndefined<T extends object>(input: T): T {
  return Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined)) as T;
}

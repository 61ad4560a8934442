import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import {
  applyUrlOverrides,
  type Config,
  parseConfig,
  parseFaultRule,
} from '../../../../src/shared/config/schema.ts';

function defaults(): Config {
  const parsed = parseConfig({});
  if (!parsed.ok) throw new Error(parsed.problems.join('\n'));
  return parsed.config;
}

function problemsOf(json: unknown): string[] {
  const parsed = parseConfig(json);
  return parsed.ok ? [] : parsed.problems;
}

function problemsOfRule(from: string): string[] {
  const servers = ['n1', 'n2', 'C'].map((name) => ({ name }));
  return problemsOf({ servers, proxy: { rules: [{ id: 'x', kind: 'drop', from }] } });
}

describe('config.json', () => {
  test('in the repository root lists every option with its default', async () => {
    const json: unknown = JSON.parse(await readFile('config.json', 'utf8'));
    expect(json).toEqual(defaults());
    expect(parseConfig(json)).toEqual({ ok: true, config: defaults() });
  });

  test('has all of its options documented in the manual', async () => {
    const pages = ['docs/configuration.md', 'docs/signaling.md'].map((page) => readFile(page, 'utf8'));
    const text = (await Promise.all(pages)).join('\n');
    for (const [section, options] of Object.entries(defaults())) {
      const isGroup = typeof options === 'object' && !Array.isArray(options);
      const names = isGroup ? Object.keys(options).map((key) => `${section}.${key}`) : [section];
      for (const name of names) expect(text).toContain(`\`${name}\``);
    }
  });

  test('is accepted unchanged if it sets every option', () => {
    const config: Config = {
      ...defaults(),
      servers: [{ name: 'Solo', logLevel: 'debug' }],
      storage: { kind: 'memory' },
      signaling: {
        url: 'wss://example.org/signaling',
        reconnectMs: [100, 100],
        origins: ['https://example.org', '*'],
        connectionsPerAddress: 1000,
        turnSecret: 'shared',
        redis: 'redis://:secret@10.0.0.5:6379',
        relay: false,
        relayRoomBytesPerSecond: 1,
        relayAddressBytesPerSecond: 2,
        relayServerBytesPerSecond: 3,
        textConnectionBytesPerSecond: 4,
        textAddressBytesPerSecond: 5,
        textServerBytesPerSecond: 6,
      },
      iceServers: [
        { urls: 'stun:10.0.0.1' },
        {
          urls: ['turn:10.0.0.1:3478', 'turns:10.0.0.1?transport=tcp'],
          username: 'user',
          credential: 'secret',
        },
      ],
      proxy: {
        seed: 0,
        rules: [
          { id: 'slow', kind: 'delay', from: 'Solo', to: ['B', 'C'], delayMs: [0, 100] },
          { id: 'lossy', kind: 'drop', messages: ['heartbeat'], probability: 0.5 },
        ],
      },
    };
    expect(parseConfig(config)).toEqual({ ok: true, config });
  });

  test.each<[unknown, string]>([
    [undefined, 'config.json: expected an object, received nothing'],
    [[], 'config.json: expected an object, received []'],
    [null, 'config.json: expected an object, received null'],
    [
      { timings: {} },
      'timings: unknown key, expected one of servers, timing, storage, signaling, iceServers, proxy, trace, limits, algorithm',
    ],
    [{ timing: [] }, 'timing: expected an object, received []'],
    [
      { timing: { tick: 5 } },
      'timing.tick: unknown key, expected one of tickMs, heartbeatMs, electionTimeoutMs, requestTimeoutMs, replaceVoterMs, removeLearnerMs',
    ],
    [
      { timing: { heartbeatMs: 'fast' } },
      'timing.heartbeatMs: expected an integer from 10 to 60000, received "fast"',
    ],
    [{ timing: { heartbeatMs: 9 } }, 'timing.heartbeatMs: expected an integer from 10 to 60000, received 9'],
    [{ timing: { tickMs: 10.5 } }, 'timing.tickMs: expected an integer from 5 to 1000, received 10.5'],
    [
      { timing: { electionTimeoutMs: 1000 } },
      'timing.electionTimeoutMs: expected [min, max], two integers from 20 to 3600000, received 1000',
    ],
    [
      { timing: { electionTimeoutMs: [1000, 2000, 3000] } },
      'timing.electionTimeoutMs.2: expected [min, max], two integers from 20 to 3600000',
    ],
    [
      { timing: { electionTimeoutMs: [2000, 1000] } },
      'timing.electionTimeoutMs: expected [min, max] with min not above max, received [2000,1000]',
    ],
    [
      { timing: { heartbeatMs: 1000 } },
      'timing.heartbeatMs: expected less than the shortest electionTimeoutMs (1000), in ticks of 50 ms, received 1000',
    ],
    [
      { timing: { tickMs: 1000, heartbeatMs: 1000, electionTimeoutMs: [1001, 1400] } },
      'timing.heartbeatMs: expected less than the shortest electionTimeoutMs (1001), in ticks of 1000 ms, received 1000',
    ],
    [{ timing: { tickMs: 200 } }, 'timing.tickMs: expected at most heartbeatMs (100), received 200'],
    [{ servers: [] }, 'servers: expected a list of 1 to 9, received []'],
    [{ servers: [{}] }, 'servers.0.name: expected a value, received nothing'],
    [
      { servers: [{ name: '1' }] },
      'servers.0.name: expected a name (a letter, then up to 15 of A-Z a-z 0-9 _ -), received "1"',
    ],
    [
      { servers: [{ name: 'A', logLevel: 'loud' }] },
      'servers.0.logLevel: expected one of debug, info, warn, error, silent, received "loud"',
    ],
    [{ storage: { kind: 'disk' } }, 'storage.kind: expected one of indexeddb, opfs, memory, received "disk"'],
    [
      { signaling: { url: 'http://localhost' } },
      'signaling.url: expected a ws:// or wss:// address without a fragment, received "http://localhost"',
    ],
    [
      { signaling: { origins: ['example.org'] } },
      'signaling.origins.0: expected the address of a page, such as https://example.org, or *, received "example.org"',
    ],
    [
      { iceServers: [{ urls: 'stun:10.0.0.1?transport=udp' }] },
      'iceServers.0.urls: expected no ?transport= in a stun address: browsers refuse it, received "stun:10.0.0.1?transport=udp"',
    ],
    [
      { iceServers: [{ urls: ['stun:10.0.0.1', 'stuns:10.0.0.1?transport=tcp'] }] },
      'iceServers.0.urls.1: expected no ?transport= in a stun address: browsers refuse it, received "stuns:10.0.0.1?transport=tcp"',
    ],
    [
      { iceServers: [{ urls: 'turn:10.0.0.1?transport=tls', username: 'u', credential: 'c' }] },
      'iceServers.0.urls: expected only ?transport=udp or ?transport=tcp after a turn address: browsers refuse it, received "turn:10.0.0.1?transport=tls"',
    ],
    [
      { iceServers: [{ urls: 'http://x' }] },
      'iceServers.0.urls: expected a stun:, stuns:, turn: or turns: address, or a list of them, received "http://x"',
    ],
    [
      { signaling: { origins: ['https://*.example.org'] } },
      'signaling.origins.0: expected no * in a host name: origins are compared exactly, so list each one, received "https://*.example.org"',
    ],
    [
      { iceServers: [{ urls: 'turn:x', username: 'u', credential: '' }], signaling: { turnSecret: 's' } },
      'iceServers.0: expected no empty username or credential: browsers refuse it',
    ],
    [
      { proxy: { rules: [{ id: 'x', kind: 'drop', from: 'A', to: ['B', 'c'] }] } },
      'proxy.rules.0.to: expected the name of a member, such as A, B, C, received "c"',
    ],
    [{ proxy: { seed: -1 } }, 'proxy.seed: expected an integer from 0 to 4294967295, received -1'],
    [
      { proxy: { rules: [{ id: 'x', kind: 'explode' }] } },
      'proxy.rules.0.kind: expected one of drop, delay, hold, duplicate, reorder, received "explode"',
    ],
    [{ trace: { enabled: 'yes' } }, 'trace.enabled: expected true or false, received "yes"'],
    [{ trace: { bytes: 10 } }, 'trace.bytes: expected an integer from 65536 to 1073741824, received 10'],
    [{ limits: { keyBytes: 0 } }, 'limits.keyBytes: expected an integer from 1 to 65536, received 0'],
  ])('%j', (json, problem) => {
    expect(problemsOf(json)).toEqual([problem]);
  });

  test.each(['a', 'AA', 'n4', 'N0', 'N4', 'N28', 'N029', 'Ada'])(
    'may not have a rule for %s, a name that no member gets',
    (from) => {
      expect(problemsOfRule(from)).toEqual([
        `proxy.rules.0.from: expected the name of a member, such as n1, n2, C, received "${from}"`,
      ]);
    },
  );

  test.each(['n1', 'C', 'A', 'N', 'Z', 'N29', 'N100'])('may have a rule for the member %s', (from) => {
    expect(problemsOfRule(from)).toEqual([]);
  });

  test.each([
    'stun://x',
    'stun:x/',
    'stun:x:',
    'stun:x:0',
    'stun:x:65536',
    'stun:x:port',
    'stun:u@x',
    'stun:<host>',
    'stun::1',
    'stun:fd00::1',
  ])('may not have the address %s, which browsers refuse', (urls) => {
    expect(problemsOf({ iceServers: [{ urls }] })).toEqual([
      expect.stringMatching(/^iceServers\.0\.urls: expected only a host/),
    ]);
  });

  test.each(['stun:x:1', 'stun:a-b.example:65535', 'stun:[FD00::1]', 'stun:[fd00::1]:3478'])(
    'may have the address %s',
    (urls) => {
      expect(problemsOf({ iceServers: [{ urls, username: '', credential: '' }] })).toEqual([]);
    },
  );

  test('must have unique names and rule ids', () => {
    const [names] = problemsOf({ servers: [{ name: 'A' }, { name: 'A' }] });
    expect(names).toMatch(/^servers: expected each name once/);
    const rule = { id: 'x', kind: 'drop' };
    expect(problemsOf({ proxy: { rules: [rule, rule] } })[0]).toMatch(
      /^proxy\.rules: expected each rule id once/,
    );
  });

  test('has all of its errors reported at once', () => {
    expect(problemsOf({ servers: [], limits: { valueBytes: null }, storage: { kind: 1 } })).toHaveLength(3);
  });

  test('errors never include a credential', () => {
    const credential = 'hunter2';
    for (const server of [
      { urls: 'turn:x', credential },
      { urls: 'turn:x', username: 5, credential },
      { urls: 'turn:x', username: 'u', credential: [credential] },
      { urls: 'turn:x', username: 'u', password: credential },
      credential,
    ]) {
      const problems = problemsOf({ iceServers: [server] });
      expect(problems).not.toEqual([]);
      expect(problems.join()).not.toContain(credential);
    }
  });

  test('requires a credential or a shared secret for a TURN URL', () => {
    const iceServers = [{ urls: 'stun:x' }, { urls: ['turn:x'] }];
    const problem =
      'iceServers.1: expected username and credential with a turn address, or signaling.turnSecret if tabraft’s server reads this file';
    expect(problemsOf({ iceServers })).toEqual([problem]);
    expect(problemsOf({ iceServers, signaling: { turnSecret: 'shared' } })).toEqual([]);
    expect(parseConfig({ iceServers, signaling: { turnSecret: 'shared' } }, 'other')).toMatchObject({
      config: { signaling: { turnSecret: 'other' } },
    });
    expect(problemsOf({ signaling: { turnSecret: ['shared'], redis: 'http://:hunter2@x' } })).toEqual([
      'signaling.turnSecret: expected a string',
      'signaling.redis: expected a redis:// or rediss:// address',
    ]);
  });

  test('errors truncate long values', () => {
    expect(problemsOf({ storage: { kind: 'x'.repeat(10_000) } })[0]?.length).toBeLessThan(200);
  });
});

describe('a fault rule', () => {
  test('is accepted unchanged if it is valid', () => {
    const rule = {
      id: 'cut',
      kind: 'drop',
      from: 'A',
      to: ['B'],
      messages: ['ping', 'pong'],
      probability: 1,
    };
    expect(parseFaultRule(rule)).toEqual({ ok: true, rule });
    const absent = { from: undefined, messages: undefined, probability: undefined, delayMs: undefined };
    expect(parseFaultRule({ id: 'x', kind: 'drop', ...absent })).toEqual({
      ok: true,
      rule: { id: 'x', kind: 'drop' },
    });
  });

  test.each<[string, unknown, RegExp]>([
    ['nothing', undefined, /^rule: expected an object, received nothing$/],
    ['of kind delay without delayMs', { id: 'x', kind: 'delay' }, /expected delayMs with kind delay/],
    [
      'of kind drop with delayMs',
      { id: 'x', kind: 'drop', delayMs: [1, 2] },
      /expected no delayMs with kinds drop and hold/,
    ],
    ['of kind hold with delayMs', { id: 'x', kind: 'hold', delayMs: [1, 2] }, /expected no delayMs/],
    [
      'from a member to itself',
      { id: 'x', kind: 'drop', from: 'A', to: ['A'] },
      /from and to to be different/,
    ],
    [
      'with a minimum delay above its maximum',
      { id: 'x', kind: 'delay', delayMs: [2, 1] },
      /^delayMs: .*min not above max/,
    ],
    ['without an id', { kind: 'drop' }, /^id: /],
    ['with an empty id', { id: '', kind: 'drop' }, /^id: expected 1 to 64 characters/],
    [
      'with an unknown message type',
      { id: 'x', kind: 'drop', messages: ['gossip'] },
      /^messages\.0: expected one of/,
    ],
    ['with an empty list of message types', { id: 'x', kind: 'drop', messages: [] }, /^messages: /],
    [
      'with an empty member name',
      { id: 'x', kind: 'drop', to: [''] },
      /^to: expected a name or a list of names/,
    ],
    ['with a probability above 1', { id: 'x', kind: 'drop', probability: 1.1 }, /^probability: /],
    ['with a probability of NaN', { id: 'x', kind: 'drop', probability: NaN }, /^probability: /],
    ['with an unknown key', { id: 'x', kind: 'drop', form: 'A' }, /^form: unknown key/],
    ['with a BigInt as its id', { id: 5n, kind: 'drop' }, /^id: /],
    ['with a function as its id', { id: () => 5, kind: 'drop' }, /^id: /],
  ])('%s is rejected', (_name, value, problem) => {
    const parsed = parseFaultRule(value);
    expect(parsed.ok ? [] : parsed.problems).toEqual([expect.stringMatching(problem)]);
  });
});

describe('the page’s query string', () => {
  const apply = (search: string) => applyUrlOverrides(defaults(), new URLSearchParams(search));

  test('changes nothing if it is empty or has only unrelated parameters', () => {
    expect(apply('')).toEqual({ ok: true, config: { ...defaults(), channel: 'auto' } });
    expect(apply('utm=5&timing=x')).toEqual(apply(''));
  });

  test('overrides the supported options', () => {
    const { servers, timing, signaling, proxy, trace } = defaults();
    expect(
      apply(
        'channel=relay&logLevel=debug&heartbeatMs=50&electionTimeoutMs=500-900&signaling=ws://localhost:1/s&seed=7&storage=opfs&trace=off',
      ),
    ).toEqual({
      ok: true,
      config: {
        ...defaults(),
        servers: servers.map(({ name }) => ({ name, logLevel: 'debug' })),
        timing: { ...timing, heartbeatMs: 50, electionTimeoutMs: [500, 900] },
        storage: { kind: 'opfs' },
        signaling: { ...signaling, url: 'ws://localhost:1/s' },
        proxy: { ...proxy, seed: 7 },
        trace: { ...trace, enabled: false },
        channel: 'relay',
      },
    });
    expect(apply('channel=worker')).toEqual(apply(''));
  });

  test.each([
    ['channel=pigeon', '?channel: expected one of worker, relay, received "pigeon"'],
    ['logLevel=', '?logLevel: expected one of debug, info, warn, error, silent, received ""'],
    ['storage=disk', '?storage: expected one of indexeddb, opfs, memory, received "disk"'],
    ['heartbeatMs=fast', '?heartbeatMs: expected an integer from 10 to 60000, received "fast"'],
    ['heartbeatMs=-5', '?heartbeatMs: expected an integer from 10 to 60000, received "-5"'],
    ['heartbeatMs=', '?heartbeatMs: expected an integer from 10 to 60000, received ""'],
    [
      'electionTimeoutMs=1000',
      '?electionTimeoutMs: expected [min, max], two integers from 20 to 3600000, received "1000"',
    ],
    [
      'electionTimeoutMs=2000-1000',
      '?electionTimeoutMs: expected [min, max] with min not above max, received "2000-1000"',
    ],
    [
      'signaling=localhost',
      '?signaling: expected a ws:// or wss:// address without a fragment, received "localhost"',
    ],
    ...['heartbeatms', 'tickMs', 'snapshotEntries'].map((name) => [
      `${name}=20`,
      `?${name}: the address can set only channel, logLevel, heartbeatMs, electionTimeoutMs, storage, signaling, seed, trace; use config.json for other options`,
    ]),
    ['trace=maybe', '?trace: expected one of on, off, received "maybe"'],
    ['seed=1.5', '?seed: expected an integer from 0 to 4294967295, received "1.5"'],
    [
      'heartbeatMs=2000',
      'timing.heartbeatMs: expected less than the shortest electionTimeoutMs (1000), in ticks of 50 ms, received 2000',
    ],
  ])('%s', (search, problem) => {
    expect(apply(search)).toEqual({ ok: false, problems: [problem] });
  });
});

test('validation lists all unknown configuration keys, without their values', () => {
  const text = '{"timing":{"tick":1,"tickMs":0,"beat":2},"secret":"hidden","constructor":1,"__proto__":{}}';
  const checked = parseConfig(JSON.parse(text));
  const problems = checked.ok ? [] : checked.problems;
  expect(problems.map((problem) => problem.split(',')[0])).toEqual([
    'timing.tickMs: expected an integer from 5 to 1000',
    ...['timing.tick', 'timing.beat', 'secret', 'constructor', '__proto__'].map(
      (key) => `${key}: unknown key`,
    ),
  ]);
  expect(problems.join()).not.toContain('hidden');
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { bundleModule } from '../../src/cli/common/bundle-module.ts';
import type { MemberId } from '../../src/core/common/ids.ts';
import { createRandom, nextInteger } from '../../src/core/common/random.ts';
import type { CustomMessage } from '../../src/core/message.ts';
import { judge } from '../../src/instruments/proxy/rules.ts';
import type { TraceDetail } from '../../src/instruments/trace/events/event.ts';
import { OperationTrace } from '../../src/instruments/trace/events/operations.ts';
import type { FaultRule, LinkCounters, Status } from '../../src/lab/model/api.ts';
import type { ClusterPort, MemberAction } from '../../src/harness/cluster/cluster-port.ts';
import { timeoutOf, unreached, type Method } from '../../src/harness/cluster/endpoint.ts';
import type { Disk } from '../../src/harness/module/disk.ts';
import type { Bundle } from '../../src/harness/module/bundle.ts';
import { keyCalls } from '../../src/harness/module/key-calls.ts';
import { CustomHost } from '../../src/harness/module/host.ts';
import { sleep, systemClock } from '../../src/shared/base/clock.ts';
import { answerLoad } from './map-cluster.ts';

/** Longer than an operation, so that a test that does not wait for a rule runs without it. */
const RULE_DELAY_MS = 50;

export const MAX_PENDING = 4096;

interface Loaded {
  readonly path: string;
  readonly bundle: Bundle;
}

/** Bundles the text as the file `mine.js`. It is evaluated as a script, because Vitest would rewrite an import. */
export async function load(text: string): Promise<Loaded> {
  const folder = mkdtempSync(join(tmpdir(), 'tabraft-module-'));
  writeFileSync(join(folder, 'mine.js'), text);
  const bundled = await bundleModule(join(folder, 'mine.js')).finally(() =>
    rmSync(folder, { recursive: true }),
  );
  const script = bundled.text
    .replace('export default', 'exports.default =')
    .replace(/^export const /m, 'exports.');
  const bundle = {} as Bundle;
  (runInThisContext(`(exports) => {${script}}`, bundled.path) as (exports: Bundle) => void)(bundle);
  return { path: bundled.path, bundle };
}

/** Runs a module's text in the real hosts, over links and disks with short, seeded delays. Use fake timers. */
export class ModuleCluster implements ClusterPort {
  readonly hosts = new Map<string, CustomHost>();
  readonly warnings: string[] = [];
  readonly sent: CustomMessage[] = [];
  /** What all members have recorded. */
  readonly events: TraceDetail[] = [];
  rules: readonly FaultRule[] = [];
  isDiskShort = false;
  /** The rows of each member's instances. */
  readonly #disks = new Map<string, Map<string, string>>();
  readonly #random;
  #members: Status['members'] = [];
  /** Each set of voters so far. */
  readonly #epochs: string[] = [];

  static async of(text: string, voters = 'ABC', seed = 1): Promise<ModuleCluster> {
    return new ModuleCluster(await load(text), voters, seed);
  }

  private constructor(
    private readonly module: Loaded,
    voters: string,
    seed: number,
  ) {
    this.#random = createRandom(seed);
    this.configure(voters);
  }

  /** Each letter is a member's name. */
  configure(voters: string, learners = ''): void {
    if (this.#epochs.at(-1) !== voters) this.#epochs.push(voters);
    this.#members = Array.from(voters + learners, (name) => ({
      id: name,
      name,
      kind: voters.includes(name) ? 'voter' : 'learner',
      reachable: true,
    }));
    for (const { name } of this.#members) if (!this.hosts.has(name)) this.start(name);
    for (const host of this.hosts.values()) this.#configure(host);
  }

  #configure(host: CustomHost): void {
    const members = this.#members.map((member) => ({ ...member, id: member.id as MemberId }));
    host.setConfiguration({ members, outgoing: null, namesAssigned: members.length });
  }

  at(name: string): CustomHost {
    const host = this.hosts.get(name);
    if (host === undefined) throw new Error(`${name} is not running`);
    return host;
  }

  keysAt(name: string): ReturnType<typeof keyCalls> {
    return keyCalls((f, args, o) => this.at(name).invoke(f, args, o?.timeoutMs ?? 1000));
  }

  /** Starts the member's node. Another `path` stands for an edit. */
  start(name: string, path = this.module.path): void {
    this.hosts.get(name)?.close();
    const onWarning = (text: string): void => void this.warnings.push(text);
    const host = new CustomHost({
      path,
      memberId: name as MemberId,
      clock: systemClock,
      globals: { Math, Date, performance, crypto, console },
      maxPending: MAX_PENDING,
      isDiskShort: () => this.isDiskShort,
      onError: onWarning,
      tracer: {
        record: (detail) => void this.events.push(detail),
        operations: new OperationTrace(Date.now, (_, detail) => void this.events.push(detail)),
      },
      load: () => Promise.resolve(this.module.bundle),
      openDisk: (instance) => Promise.resolve(this.#diskOf(`${name} ${instance}`)),
      send: (message) => this.#send(message),
      onWarning,
      onChange: () => undefined,
    });
    this.hosts.set(name, host);
    this.#configure(host);
  }

  #diskOf(name: string): Disk {
    const rows = this.#disks.get(name) ?? new Map<string, string>();
    this.#disks.set(name, rows);
    return {
      rows: [...rows],
      replaces: null,
      // As in IndexedDB, a write that has begun survives the worker.
      write: (key, json) => {
        rows.set(key, json);
        return sleep(systemClock, 1);
      },
      close: () => undefined,
    };
  }

  #send(message: CustomMessage): void {
    this.sent.push(message);
    const route = { ...message, type: `custom:${message.name}` };
    if (judge(this.rules, route, this.#random).action !== 'pass') return;
    setTimeout(() => this.hosts.get(message.to)?.receive(message), nextInteger(this.#random, 1, 5));
  }

  status(): Promise<Status> {
    const voters = this.#members.filter(({ kind }) => kind === 'voter').map(({ name }) => name);
    const registers = { epoch: this.#epochs.length, replicas: voters, ready: voters };
    return Promise.resolve({ name: 'A', members: this.#members, leader: 'A', registers } as Status);
  }

  async call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> {
    await sleep(systemClock, 1);
    const host = this.hosts.get(member);
    if (host === undefined) return unreached('It has crashed.');
    if (method === 'ping') return { ok: true, rttMs: 0 };
    if (method === 'tests.agent') return answerLoad(this, member, args);
    const [key, first, second] = args as [string, string | null, string | null];
    const timeoutMs = timeoutOf(args, 5000);
    if (method === 'custom.get') return this.keysAt(member).get(key, { timeoutMs });
    if (method === 'custom.put') return this.keysAt(member).put(key, first, { timeoutMs });
    if (method === 'custom.cas') return this.keysAt(member).cas(key, first, second, { timeoutMs });
    if (method === 'custom.invoke') return host.invoke(key, args[1] as unknown[], timeoutMs);
    if (method === 'custom.status') return host.status(timeoutMs);
    host.stallDisk(Number(args[0]));
    return { outcome: 'ok' };
  }

  async setRules(rules: readonly FaultRule[]): Promise<void> {
    await sleep(systemClock, RULE_DELAY_MS);
    await this.clearRules(rules.map(({ id }) => id));
    this.rules = [...this.rules, ...rules];
  }

  clearRules(ids: readonly string[]): Promise<void> {
    this.rules = this.rules.filter(({ id }) => !ids.includes(id));
    return Promise.resolve();
  }

  links(): Promise<LinkCounters[]> {
    return Promise.resolve([]);
  }

  act(action: MemberAction, member: string): Promise<void> {
    if (action === 'restart') this.start(member);
    else if (action !== 'crash') this.at(member).setPaused(action === 'pause');
    else this.at(member).close();
    return Promise.resolve();
  }
}

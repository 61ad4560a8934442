import { runInThisContext } from 'node:vm';
import type { MemberId } from '../../src/core/common/ids.ts';
import { createRandom, nextInteger } from '../../src/core/common/random.ts';
import type { CustomMessage } from '../../src/core/message.ts';
import { judge } from '../../src/instruments/proxy/rules.ts';
import type { FaultRule, LinkCounters, Status } from '../../src/lab/model/api.ts';
import type { ClusterPort, MemberAction } from '../../src/harness/cluster/cluster-port.ts';
import { timeoutOf, unreached, type Method } from '../../src/harness/cluster/endpoint.ts';
import type { Disk } from '../../src/harness/module/disk.ts';
import { ModuleErrors } from '../../src/harness/module/errors.ts';
import { CustomHost } from '../../src/lab/node/custom/host.ts';
import type { AlgorithmModule } from '../../src/harness/module/module.ts';
import { sleep, systemClock } from '../../src/shared/base/clock.ts';
import { answerLoad } from './map-cluster.ts';

const PATH = 'algorithm/0123456789abcdef/mine.js';
/** Longer than an operation, so that a test that does not wait for a rule runs without it. */
const RULE_DELAY_MS = 50;

/** Runs a module's text in the real hosts, over links and disks with short, seeded delays. Use fake timers. */
export class ModuleCluster implements ClusterPort {
  readonly hosts = new Map<string, CustomHost>();
  readonly warnings: string[] = [];
  readonly sent: CustomMessage[] = [];
  rules: readonly FaultRule[] = [];
  /** The rows of each member's instances. */
  readonly #disks = new Map<string, Map<string, string>>();
  readonly #random;
  #members: Status['members'] = [];
  /** Each set of voters so far. */
  readonly #epochs: string[] = [];

  constructor(
    private readonly text: string,
    voters = 'ABC',
    seed = 1,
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

  /** Starts the member's node. Another `path` stands for an edit. */
  start(name: string, path = PATH): void {
    this.hosts.get(name)?.close();
    const onWarning = (text: string): void => void this.warnings.push(text);
    const script = `(() => {${this.text.replace('export default', 'return')}\n})`;
    const evaluate = runInThisContext(script, { filename: path }) as () => AlgorithmModule;
    const host = new CustomHost({
      path,
      memberId: name as MemberId,
      clock: systemClock,
      errors: new ModuleErrors(path, onWarning),
      tracer: null,
      load: () => Promise.resolve(evaluate()),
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
    if (method === 'custom.get') return host.get(key, timeoutMs);
    if (method === 'custom.put') return host.put(key, first, timeoutMs);
    if (method === 'custom.cas') return host.cas(key, first, second, timeoutMs);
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

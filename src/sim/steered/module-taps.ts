import type { MemberId } from '../../core/common/ids.ts';
import { mixSeed } from '../../core/common/random.ts';
import type { CustomMessage } from '../../core/message.ts';
import { shortened } from '../../harness/module/errors.ts';
import type { Letter } from '../../harness/module/instance.ts';
import { ModuleTrace, tracedKeyOf } from '../../harness/module/module-trace.ts';
import type { Operation } from '../../harness/workloads/workload.ts';
import { faultsEvent } from '../../instruments/node-trace.ts';
import { actOf } from '../../instruments/proxy-acts.ts';
import { MessageProxy } from '../../instruments/proxy/proxy.ts';
import type { Stamp } from '../../instruments/trace/log/tracer.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import { Process } from '../common/scheduler.ts';
import type { Flight } from '../module/network.ts';
import type { ModuleWorld, WorldEvent } from '../module/world.ts';
import type { SimFlight } from '../nodes/network.ts';
import { memberId, nameOf } from '../world/world.ts';
import { SEED_RULE } from './script.ts';
import type { TracedRun } from './traced-run.ts';
import type { WatchedTracer } from './watched-tracer.ts';

const PROXY_LIMITS = { maxDelayed: 10_000, maxHeld: 10_000 };
const NO_LOG = { term: 0, commitIndex: 0, snapshotIndex: 0, lastIndex: 0, lastTerm: null };

interface Outgoing extends Pick<CustomMessage, 'from' | 'to'> {
  readonly type: string;
  readonly message: CustomMessage;
  readonly stamp: Stamp;
}

/** The instruments of one start of a node. */
interface Tap {
  readonly process: Process;
  readonly tracer: WatchedTracer;
  readonly trace: ModuleTrace;
  readonly proxy: MessageProxy<Outgoing>;
}

/** Gives a module's simulated nodes the tracers and fault proxies of real tabs. Without rules, the run stays the same. */
export class ModuleTaps {
  /** By name. A crashed node keeps its last one. */
  readonly of = new Map<string, Tap>();
  readonly flights = new Map<Flight, SimFlight>();
  /** The person's fault rules. */
  own: readonly FaultRule[] = [];
  /** Rules that only describe the faults of the world's own network. */
  readonly #planned = { cut: [] as FaultRule[], noise: [] as FaultRule[] };
  readonly #stamps = new WeakMap<Letter, Stamp>();
  readonly #answers = new WeakMap<Operation, (operation: Operation) => void>();
  #lastFlight = 0;

  constructor(
    private readonly world: ModuleWorld,
    private readonly run: TracedRun,
  ) {
    for (const name of world.members) this.#start(name);
    world.network.proxy = { send: (...parts) => this.#send(...parts) };
  }

  get rules(): FaultRule[] {
    return [...this.own, ...this.#planned.cut, ...this.#planned.noise];
  }

  idOf(name: string): MemberId {
    return memberId(this.world.members.indexOf(name));
  }

  setRules(rules: readonly FaultRule[]): void {
    this.own = rules;
    for (const [name, { process, proxy, tracer }] of this.of)
      process.run(() => {
        tracer.record(faultsEvent(this.rules, name));
        proxy.setRules(rules);
      });
  }

  /** The world tells of a fault just before it takes effect. */
  observe(event: WorldEvent): void {
    if ('flight' in event) this.#onFlight(event.flight, event.kind === 'send');
    else if ('operation' in event) this.#onOperation(event.operation);
    else if ('member' in event) this.#onNode(event);
    else {
      if (event.kind === 'noise') this.#planned.noise = rulesOfNoise(event);
      else
        this.#planned.cut = [...new Set(event.links.map(([from]) => from))].map((from) => {
          const to = event.links.flatMap((link) => (link[0] === from ? link[1] : []));
          return { id: SEED_RULE + from, kind: 'drop', from, to };
        });
      this.setRules(this.own);
    }
  }

  #start(name: string): void {
    const { world } = this;
    const process = new Process(world.scheduler);
    const tracer = this.run.startTrace(this.idOf(name));
    const proxy = new MessageProxy<Outgoing>(
      { ...PROXY_LIMITS, seed: mixSeed(world.setup.seed, name) },
      {
        clock: process,
        nameOf,
        send: ({ message }) => (world.network.send(name, nameOf(message.to), message), true),
        onFault: (what, { message, stamp }) => tracer.proxied(actOf(what), message, stamp),
      },
    );
    const trace = new ModuleTrace(process, (detail) => tracer.record(detail));
    this.of.set(name, { process, tracer, trace, proxy });
    tracer.record({ kind: 'start', ...NO_LOG });
    if (this.rules.length > 0) tracer.record(faultsEvent(this.rules, name));
    proxy.setRules(this.own);
  }

  #send(sender: string, receiver: string, letter: Letter): void {
    const from = this.idOf(sender);
    const to = this.idOf(receiver);
    const message: CustomMessage = { ...letter, type: 'custom', from, to, instance: '' };
    const tap = this.of.get(sender);
    if (tap === undefined) return;
    const stamp = tap.tracer.sent(message);
    this.#stamps.set(message, stamp);
    tap.proxy.send({ from, to, type: `custom:${letter.name}`, message, stamp });
  }

  #onFlight(flight: Flight, isLeaving: boolean): void {
    const message = flight.letter as CustomMessage;
    const stamp = this.#stamps.get(message) ?? null;
    const sender = this.of.get(flight.from);
    this.flights.delete(flight);
    if (flight.isLost) {
      if (stamp !== null && sender?.process.isAlive === true)
        sender.tracer.proxied(isLeaving ? 'dropped' : 'lost', message, stamp);
    } else if (isLeaving) {
      const id = (this.#lastFlight += 1);
      const leftAt = this.world.clock.now();
      this.flights.set(flight, { id, message, stamp, leftAt, arrivesAt: flight.arrivesMs });
    } else this.of.get(flight.to)?.tracer.received(message, stamp);
  }

  #onOperation(operation: Operation): void {
    const { member, f, args, returnMs } = operation;
    const tap = this.of.get(member);
    if (tap?.process.isAlive !== true || this.run.isMuted()) return;
    if (returnMs !== null) return this.#answers.get(operation)?.(operation);
    const responseOf = ({ outcome, result }: Operation) =>
      outcome === 'ok' ? { outcome } : { outcome, reason: String(result) };
    const key = tracedKeyOf(args);
    this.#answers.set(
      operation,
      tap.tracer.operations.follow(`custom.${f}`, key, responseOf, () => undefined),
    );
  }

  #onNode(event: Extract<WorldEvent, { member: string }>): void {
    const tap = this.of.get(event.member);
    if (event.kind === 'restart' && tap?.process.isAlive === false) this.#start(event.member);
    if (tap?.process.isAlive !== true) return;
    if (event.kind === 'crash') tap.process.kill();
    else if (event.kind === 'state') tap.trace.note(this.world.nodes.get(event.member)?.state);
    else if (event.kind === 'log') tap.tracer.record({ kind: 'log', line: shortened(event.text) });
    else if (event.kind === 'error') tap.tracer.record({ kind: 'error', message: event.text });
    else if (event.kind !== 'restart') tap.tracer.record({ kind: `${event.kind}d` });
  }
}

function rulesOfNoise({
  loss,
  duplication,
  late,
  lateMs,
}: Extract<WorldEvent, { kind: 'noise' }>): FaultRule[] {
  const rules: FaultRule[] = [
    { id: `${SEED_RULE}loss`, kind: 'drop', probability: loss },
    { id: `${SEED_RULE}copies`, kind: 'duplicate', probability: duplication },
    { id: `${SEED_RULE}late`, kind: 'reorder', probability: late, delayMs: [0, lateMs] },
  ];
  return rules.filter(({ probability }) => probability !== 0);
}

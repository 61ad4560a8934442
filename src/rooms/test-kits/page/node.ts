import { boundsOfPrefix } from '../../../core/kv/range.ts';
import { RESERVED } from '../../../core/kv/reserved.ts';
import { mixSeed } from '../../../core/common/random.ts';
import { InstrumentPlug } from '../../../instruments/plug.ts';
import { APP_NODE, type AppKind } from '../../library/worker/app-node.ts';
import { itemView } from '../../../node/contract/item-view.ts';
import type { Replica } from '../../../node/replica/replica.ts';
import { RoomNode, type RoomParts } from '../../library/worker/room-node.ts';
import { Tracer } from '../../../instruments/trace/log/tracer.ts';
import {
  NO_FAULTS,
  type FaultView,
  type InitialItem,
  type KitNodeAction,
  type NodeControl,
  type Uplink,
} from '../contract/contract.ts';

/** Runs an app's node with the lab's fault proxy and tracing. Each worker has its own instance. */
export class TestedNode implements NodeControl {
  readonly kind: AppKind = { ...APP_NODE, start: (parts) => this.#start(parts) };
  #view: FaultView = NO_FAULTS;
  #running: { readonly core: Replica; readonly plug: InstrumentPlug; readonly tracer: Tracer } | null = null;
  readonly #hits = new Set<string>();

  /** `now` is the clock of the trace, in milliseconds since 1970. */
  constructor(
    private readonly uplink: Pick<Uplink, 'register' | 'report'>,
    private readonly now: () => number,
  ) {}

  setView(view: FaultView): void {
    if (view.version < this.#view.version) return;
    this.#view = view;
    this.#running?.plug.setRules(view.rules);
  }

  act(action: KitNodeAction): void {
    const driver = this.#running?.core.driver;
    if (driver?.stoppedReason === null) driver[action]();
  }

  flush(): void {
    this.#running?.tracer.log.flush();
  }

  async #start(parts: RoomParts): Promise<RoomNode> {
    const { uplink, now } = this;
    const { memberId: member, clusterId: cluster, platform } = parts;
    const { run, view } = await uplink.register(member);
    this.setView(view);
    const tracer = new Tracer(
      member,
      {
        run,
        append: (chunk) => uplink.report({ type: 'trace', member, chunk }),
        next: () => null,
        close: () => undefined,
      },
      { now, after: (...timer) => platform.clock.after(...timer), onFailure: () => undefined },
    );
    const plug = new InstrumentPlug({
      clock: platform.clock,
      now,
      tracer,
      seed: 1,
      proxySeed: mixSeed(run, member),
      nameOf: (id) => this.#view.tabs[id] ?? null,
      onHit: ({ id }) => {
        if (!this.#hits.has(id)) uplink.report({ type: 'hit', rule: id });
        this.#hits.add(id);
      },
    });
    const node = await RoomNode.start(parts, plug);
    this.#running = { core: node.core, plug, tracer };
    plug.setRules(this.#view.rules);
    if (parts.isCreator) uplink.report({ type: 'founded', cluster, items: itemsOf(node.core) });
    return node;
  }
}

/**
 * Lists all entries of a replica, including reserved keys such as action timers, which a restored backup can contain.
 */
function itemsOf({ values }: Replica): InitialItem[] {
  return ['', RESERVED]
    .flatMap((prefix) =>
      values.range({ ...boundsOfPrefix(prefix), limit: Number.MAX_SAFE_INTEGER, isReversed: false }),
    )
    .map(([key, item]) => ({ ...itemView(key, item, true), isEphemeral: item.owner !== 0 }));
}

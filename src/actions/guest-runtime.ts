import { SEAM, type CallerSeam } from '../cluster/extend.ts';
import type { ErrorCode } from '../cluster/index.ts';
import { Caller } from './caller/caller.ts';
import type { CallerContext } from './common/context.ts';
import { EXECUTOR_KEY, RECEIPTS, RESPONSE, VERSION_KEY, type Response } from './common/protocol.ts';
import { TICK_MS } from './member-runtime.ts';
import { Views } from './caller/views.ts';

const FIXED = [{ key: EXECUTOR_KEY }, { key: VERSION_KEY }];

/** The actions of a guest. It calls and predicts as a member does, and its member passes the requests on. */
export class GuestRuntime implements CallerContext {
  readonly seam: CallerSeam<unknown>;
  readonly mirror: CallerContext['mirror'];
  readonly caller: Caller;
  readonly views = new Views(this, () => this.caller.pending.values(), FIXED);

  constructor(
    readonly cluster: CallerContext['cluster'] & { readonly [SEAM]: CallerSeam<unknown> },
    public options: CallerContext['options'],
  ) {
    const seam = (this.seam = cluster[SEAM]);
    const { views } = this;
    const caller = (this.caller = new Caller(this, (isAdded) => views.refresh(isAdded)));
    const onWelcome = (): void => {
      views.watch();
      caller.recentRevision.renew();
      caller.resend();
    };
    const tick = (): void => {
      cancelTick = seam.clock.after(TICK_MS, tick);
      caller.recentRevision.renew();
      if (caller.pending.size > 0) caller.ask();
    };
    let cancelTick = seam.clock.after(TICK_MS, tick);
    seam.listeners.add(onWelcome);
    this.mirror = seam.mirror(
      { key: RECEIPTS + (seam.guest?.opening ?? ''), also: FIXED },
      {
        onMessage: (hasChanged) => {
          if (!hasChanged) return undefined;
          const shown = views.refresh();
          caller.review();
          return shown;
        },
        onEnd: (error) => {
          cancelTick();
          caller.fail(error?.code ?? 'closed', error?.message ?? 'This cluster was closed.');
          views.end(error);
        },
      },
    );
    seam.topics.on(RESPONSE, ({ last, error }: Response) => {
      if (error) caller.fail(error.code as ErrorCode, error.message, last);
    });
  }
}

import { checkNames, RESERVED, type Source, type Write } from '../../cluster/extend.ts';
import type { Schema } from '../../cluster/index.ts';
import { setting, type CallerContext } from './context.ts';
import { errorForGuest, failed, storedError } from './errors.ts';
import { TIMERS, type Invocation, type Outcome, type StoredTimer } from './protocol.ts';
import type { ActionScope } from './types.ts';

export type Facts = Pick<ActionScope, 'caller' | 'invitation' | 'now' | 'timer' | 'isPrediction'>;

const MAX_ID_BYTES = 1000;

export interface Run extends Outcome {
  /** Empty if the action has failed. */
  readonly writes: readonly Write[];
  readonly isLate?: true;
}

/** Checks a call or a timer, and copies its arguments. */
export function invocationOf(context: CallerContext, name: string, args: readonly unknown[]): Invocation {
  actionOf(context, name);
  const given = [...args];
  // JSON would turn an omitted argument into null.
  while (given.length > 0 && given.at(-1) === undefined) given.pop();
  return [name, jsonOf(context, `The arguments of "${name}"`, given)];
}

/**
 * Runs an action once, and never rejects. The action fails after `limitMs`, unless `isWaiting` says then that a read has
 * not returned yet.
 */
export function invoke(
  context: CallerContext,
  [name, args]: Invocation,
  facts: Facts,
  { source, limitMs, isWaiting }: { source: Source; limitMs: number; isWaiting?: () => boolean },
): Promise<Run> {
  const { seam } = context;
  const { tx, writes, write, end } = seam.openScope(withoutReserved(source));
  const setTimer = (id: unknown, timer: StoredTimer | null): void => {
    check(seam.checkText(id, MAX_ID_BYTES), 'The timer’s id');
    const change = setting(TIMERS + String(id), timer);
    check(seam.checkText(change.val ?? 'null'), 'The timer');
    write(change);
  };
  const scope: ActionScope<unknown> = {
    ...tx,
    ...facts,
    put: (key, value, ...options: unknown[]) => {
      check(
        options[0] === undefined ? null : 'expected no options, because an action has no ephemeral keys',
        'put',
      );
      tx.put(unreserved(key), value);
    },
    delete: (key) => tx.delete(unreserved(key)),
    schedule: (id, timer) => {
      check(checkNames(timer, ['action', 'args', 'at']), 'The timer');
      const { action, args: given = [], at } = timer;
      check(
        Number.isFinite(at) && Array.isArray(given) ? null : 'expected a time in at, and a list in args',
        'The timer',
      );
      // Timers in the past would go before all calls, and could starve them.
      setTimer(id, {
        run: invocationOf(context, action, given),
        at: Math.max(at, facts.now),
        caller: facts.caller,
        invitation: facts.invitation ?? undefined,
      });
    },
    cancel: (id) => setTimer(id, null),
  };
  const execute = async (action: ReturnType<typeof actionOf>, given: unknown[]): Promise<Run> => {
    const value = await action(scope, ...given);
    const most = seam.limits.transactionInstructions;
    check(writes.size > most ? `expected at most ${most} changes` : null, `The action "${name}"`);
    if (value === undefined) return { writes: [...writes.values()] };
    const copy: unknown =
      value === null ? null : JSON.parse(jsonOf(context, `The result of "${name}"`, value));
    return { value: copy, writes: [...writes.values()] };
  };
  const call = async (): Promise<Run> => {
    const running = execute(
      actionOf(context, name),
      await validated(context, name, JSON.parse(args) as unknown[]),
    );
    if (facts.invitation === null || facts.timer !== null || facts.isPrediction) return running;
    return running.catch((error: unknown) => {
      throw errorForGuest(error, name);
    });
  };
  return new Promise((resolve) => {
    const finish = (run: Run): void => {
      cancel();
      end();
      resolve(run);
    };
    const onLimit = (): void => {
      const late = failed('timed-out', `The action "${name}" did not end within ${limitMs} ms.`);
      if (isWaiting?.() === true) cancel = seam.clock.after(limitMs, onLimit);
      else finish({ error: storedError(late), writes: [], isLate: true });
    };
    let cancel = seam.clock.after(limitMs, onLimit);
    call().then(finish, (error: unknown) => finish({ error: storedError(error), writes: [] }));
  });
}

/** A guest may choose the keys that an action uses. The library's own keys hold the secrets of invitations. */
function unreserved(key: string): string {
  check(
    typeof key === 'string' && key.startsWith(RESERVED) ? 'expected a key that is not reserved' : null,
    'key',
  );
  return key;
}

function withoutReserved(source: Source): Source {
  return {
    item: (key) => source.item(unreserved(key)),
    range: (range) => source.range({ ...range, from: unreserved(range.from) }),
  };
}

function actionOf({ options: { actions } }: CallerContext, name: string): (typeof actions)[string] {
  const action = Object.hasOwn(actions, name) ? actions[name] : undefined;
  if (action === undefined) throw failed('invalid', `There is no action "${name}".`);
  return action.bind(actions);
}

async function validated({ options }: CallerContext, name: string, args: unknown[]): Promise<unknown[]> {
  const all: Readonly<Record<string, readonly Schema[] | undefined>> = options.args ?? {};
  const schemas = Object.hasOwn(all, name) ? all[name] : undefined;
  if (schemas === undefined) return args;
  check(
    args.length > schemas.length ? `expected at most ${schemas.length}` : null,
    `The arguments of "${name}"`,
  );
  const values: unknown[] = [];
  for (const [at, schema] of schemas.entries()) {
    const result = await schema['~standard'].validate(args[at]);
    if (result.issues) check(result.issues[0]?.message ?? 'invalid', `Argument ${at + 1} of "${name}"`);
    else values.push(result.value);
  }
  return values;
}

function jsonOf({ seam }: CallerContext, what: string, value: unknown): string {
  try {
    const json = seam.toJson(value);
    const problem = seam.checkText(json);
    if (problem !== null) throw new TypeError(problem);
    return json;
  } catch (error) {
    throw failed('invalid', `${what}: ${storedError(error).message}`);
  }
}

function check(problem: string | null, what: string): void {
  if (problem !== null) throw failed('invalid', `${what}: ${problem}`);
}

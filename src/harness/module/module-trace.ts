import type { ModuleState, TraceDetail } from '../../instruments/trace/events/event.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { shortened, textOf } from './errors.ts';

const MAX_FIELDS = 16;
const MAX_NAME_LENGTH = 32;
const MAX_VALUE_LENGTH = 200;
const MAX_LINE_LENGTH = 500;
const MAX_KEY_LENGTH = 1024;
const MAX_LINES_PER_SECOND = 50;
const TOO_MANY_LINES = `(The trace takes ${MAX_LINES_PER_SECOND} lines a second. The browser’s console has the rest.)`;
/** The pause after a change of state, which bounds the number of events. */
const REST_MS = 10;
/** Reading a state of this many characters adds 1 ms to the pause, so that a large one cannot slow the module. */
const CHARACTERS_PER_MS = 1000;

/** Records what a module says about itself: the changes of its `state()`, and its `console` lines. */
export class ModuleTrace {
  /** The last recorded state. */
  state: ModuleState = {};
  #restsUntil = 0;
  #isReadDue = false;
  #second = { from: -Infinity, lines: 0 };

  constructor(
    private readonly clock: Pick<Clock, 'now' | 'after'>,
    private readonly record: (detail: TraceDetail) => void,
  ) {}

  /** Records a result of `state()` if it differs from the last one. A simulator calls this after every event. */
  note(state: unknown): void {
    const all = state === undefined ? [] : fieldsOf(state);
    const texts = all.slice(0, MAX_FIELDS).map(([name, value]) => [name, textOf(value)] as const);
    const fields = Object.fromEntries(
      texts.map(([name, text]) => [shortened(name, MAX_NAME_LENGTH), shortened(text, MAX_VALUE_LENGTH)]),
    );
    const hasChanged = JSON.stringify(fields) !== JSON.stringify(this.state);
    const length = texts.reduce((sum, [, text]) => sum + text.length, 0);
    this.#restsUntil = this.clock.now() + length / CHARACTERS_PER_MS + (hasChanged ? REST_MS : 0);
    if (!hasChanged) return;
    this.state = fields;
    this.record({ kind: 'state', fields });
  }

  /** Notes the state in a later task, once the module's current step and its promises have run. */
  noteSoon(read: () => unknown): void {
    if (this.#isReadDue) return;
    this.#isReadDue = true;
    this.clock.after(Math.max(0, this.#restsUntil - this.clock.now()), () => {
      this.#isReadDue = false;
      this.note(read());
    });
  }

  log(values: readonly unknown[]): void {
    const now = this.clock.now();
    if (now >= this.#second.from + 1000) this.#second = { from: now, lines: 0 };
    const lines = (this.#second.lines += 1);
    if (lines > MAX_LINES_PER_SECOND + 1) return;
    const line = lines > MAX_LINES_PER_SECOND ? TOO_MANY_LINES : values.map(textOf).join(' ');
    this.record({ kind: 'log', line: shortened(line, MAX_LINE_LENGTH) });
  }

  /** A console whose lines also reach the trace. */
  consoleOf(real: Console): Console {
    const methods = (['log', 'info', 'debug', 'warn', 'error'] as const).map((method) => [
      method,
      (...values: unknown[]): void => {
        real[method](...values);
        this.log(values);
      },
    ]);
    return { ...real, ...Object.fromEntries(methods) } as Console;
  }
}

/** The key under which a trace records a call. An argument can be longer than any text of a trace. */
export function tracedKeyOf(args: readonly unknown[]): string {
  return shortened(textOf(args[0] ?? ''), MAX_KEY_LENGTH);
}

/** Any state but a record is one field, and so is a record with a getter that throws. */
function fieldsOf(state: unknown): [string, unknown][] {
  try {
    const isRecord = Object.prototype.toString.call(state) === '[object Object]';
    return Object.entries(isRecord ? (state as object) : { state });
  } catch {
    return [['state', state]];
  }
}

import { LOG_LEVELS, type PageConfig, type ConfigLogLevel } from '../../shared/config/schema.ts';
import type { NodeNotice } from '../../node/contract/contract.ts';
import { FaultNotices, type PresentFaults, type NewNotice } from '../notices/fault-notices.ts';
import { pageTime } from '../model/page-time.ts';
import type { Notice, ClientCall, FollowCall } from '../model/view.ts';

const CONSOLE_LEVELS = { info: 'info', warning: 'warn', error: 'error' } as const;

/** Writes a line to the browser's console if `threshold` allows its level. */
function logToConsole(threshold: ConfigLogLevel, level: keyof typeof CONSOLE_LEVELS, text: string): void {
  const method = CONSOLE_LEVELS[level];
  if (LOG_LEVELS.indexOf(method) < LOG_LEVELS.indexOf(threshold)) return;
  console[method](text);
}

const MAX_NOTICES = 200;

/** The notices shown to the user, oldest first. The node's notices also go to the console. */
export class NoticeLog {
  notices: readonly Notice[] = [];
  #next = 1;
  #faults = new FaultNotices();

  constructor(
    private readonly servers: PageConfig['servers'],
    /** The name of this tab's member. */
    private readonly name: () => string | null,
  ) {}

  add({ level, text }: NodeNotice): void {
    this.#writeToConsole(level, text);
    this.#keep({ level, text });
  }

  /** Forgets the previous cluster. */
  clear(): void {
    this.notices = [];
    this.#faults = new FaultNotices();
  }

  onLinksClosed(): void {
    this.#faults.onLinksClosed();
  }

  /** Adds the faults that have begun or ended. Returns whether there were any. */
  addFaults(now: PresentFaults): boolean {
    const changes = this.#faults.take(now);
    for (const change of changes) this.#keep(change);
    return changes.length > 0;
  }

  #keep(added: NewNotice): void {
    const notice = { ...added, id: this.#next, time: pageTime() };
    this.#next += 1;
    this.notices = [...this.notices, notice].slice(-MAX_NOTICES);
  }

  /** Logs a notice, subject to the log level of the server in `config.json` that has this member's name. */
  #writeToConsole(level: NodeNotice['level'], text: string): void {
    const name = this.name();
    const server = this.servers.find((candidate) => candidate.name === name) ?? this.servers[0];
    logToConsole(server?.logLevel ?? 'info', level, `${name ?? 'tabraft'}: ${text}`);
  }
}

const MAX_CALLS = 12;

/** The newest calls that this page has made for its user or for a lesson. */
export class LabCallLog {
  /** Oldest first. */
  list: readonly ClientCall[] = [];

  constructor(private readonly onChange: () => void) {}

  readonly follow: FollowCall = (asked) => {
    const call = { ...asked, askedAt: pageTime(), answer: null };
    this.#change([...this.list, call].slice(-MAX_CALLS));
    return ({ outcome, value }) => {
      const read = typeof value === 'string' ? value : null;
      const answered = {
        ...call,
        ...(call.kind !== 'write' && { value: read }),
        answer: { outcome, at: pageTime() },
      };
      this.#change(this.list.map((other) => (other === call ? answered : other)));
    };
  };

  #change(list: readonly ClientCall[]): void {
    this.list = list;
    this.onChange();
  }
}

import { pageTime } from '../model/page-time.ts';
import type { ClientCall, FollowCall } from '../model/view.ts';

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

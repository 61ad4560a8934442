import { shortened } from '../../harness/module/errors.ts';
import { describeCall, describeOutcome } from '../../harness/workloads/clients.ts';
import type { Act, WorldEvent } from './world.ts';

const LANES_WIDTH = 24;
const ROWS_BEFORE_END = 25;
const ROWS_AFTER_END = 5;
const ROWS_AT_LAST = 20;
const LABEL_LENGTH = 110;

/** Draws a run as text, with a lane for each node. A message has its row at the time that it arrives or is lost. */
export class Diagram {
  readonly #rows: { readonly isFault: boolean; readonly text: string }[] = [];
  readonly #gap: number;
  readonly #lastTexts = new Map<string, string>();

  /** Unless `isComplete`, it shortens labels and omits a message that repeats the previous one of its link and type. */
  constructor(
    private readonly members: readonly string[],
    private readonly faultsEndMs: number,
    private readonly isComplete: boolean,
  ) {
    this.#gap = Math.min(6, Math.max(2, Math.floor(LANES_WIDTH / members.length)));
  }

  add(event: WorldEvent, atMs: number): void {
    const row = (lanes: string, label: string): void =>
      void this.#rows.push({
        isFault: lanes.includes('='),
        text: `${String(Math.floor(atMs)).padStart(6)}  ${lanes}  ${this.isComplete ? label : shortened(label, LABEL_LENGTH)}`,
      });
    const mark = (member: string, label: string): void =>
      row(this.#lanes(member, member, '*'), `${member} ${label}`);
    if ('flight' in event) {
      const { from, to, letter, isLost } = event.flight;
      if (
        (event.kind === 'send' && !isLost) ||
        this.#isRepeat(`${from} ${to} ${letter.name} ${isLost}`, letter.body)
      )
        return;
      const head = isLost ? 'x' : this.members.indexOf(from) < this.members.indexOf(to) ? '>' : '<';
      row(this.#lanes(from, to, head), `${letter.name} ${letter.body}`);
    } else if ('operation' in event) {
      const { operation } = event;
      const label = `${describeCall(operation)} ${event.kind === 'call' ? 'is called' : describeOutcome(operation)}`;
      const isRepeat = this.#isRepeat(`${operation.member} ${event.kind}`, label);
      // The final reads poll, and would otherwise hide the messages between them.
      if (!isRepeat || operation.callMs <= this.faultsEndMs) mark(operation.member, label);
    } else if ('text' in event) mark(event.member, `${event.kind}: ${event.text}`);
    else row(this.#lanes('', '', '').replaceAll(' ', '='), describeAct(event, this.members));
  }

  /** The cause of a failure is usually among the last rows before the last fault ends, and its effect in the very last. */
  lines(): string[] {
    const rows = this.#rows;
    const end = rows.findLastIndex(({ isFault }) => isFault) + 1;
    const isShown = (at: number): boolean =>
      this.isComplete ||
      (at >= end - ROWS_BEFORE_END && at < end + ROWS_AFTER_END) ||
      at >= rows.length - ROWS_AT_LAST;
    const shown = rows.flatMap(({ text }, at) => (isShown(at) ? text : isShown(at + 1) ? '     …' : []));
    return [`    ms  ${this.members.join(' '.repeat(this.#gap - 1))}`, ...shown];
  }

  #isRepeat(key: string, text: string): boolean {
    const isRepeat = this.#lastTexts.get(key) === text;
    this.#lastTexts.set(key, text);
    return isRepeat && !this.isComplete;
  }

  #lanes(from: string, to: string, head: string): string {
    const [start = 0, end = 0] = [from, to].map((member) => this.members.indexOf(member) * this.#gap);
    return Array.from({ length: (this.members.length - 1) * this.#gap + 1 }, (_, at) => {
      if (at === end || at === start) return at === end ? head : 'o';
      if (at > Math.min(start, end) && at < Math.max(start, end)) return '-';
      return at % this.#gap === 0 ? '|' : ' ';
    }).join('');
  }
}

const DONE = { crash: 'crashes', restart: 'restarts', pause: 'pauses', resume: 'resumes' };

export function describeAct(act: Act, members: readonly string[]): string {
  if (act.kind === 'call') return `${act.member}: ${describeCall(act)}`;
  if (act.kind === 'heal') return 'all faults end';
  if (act.kind === 'noise') {
    const rates = {
      lost: act.loss,
      duplicated: act.duplication,
      [`up to ${act.lateMs} ms late`]: act.late,
    };
    const parts = Object.entries(rates).flatMap(([what, rate]) =>
      rate > 0 ? `${Math.round(100 * rate)}% are ${what}` : [],
    );
    return parts.length === 0 ? 'messages are reliable again' : `of all messages, ${parts.join(', ')}`;
  }
  if (act.kind !== 'cut') return `${act.member} ${DONE[act.kind]}`;
  const { links } = act;
  if (links.length === 0) return 'all links work';
  if (links.length === members.length * (members.length - 1)) return 'all links are cut';
  const first = links[0]?.[0];
  const receivers = links.filter(([from]) => from === first).map(([, to]) => to);
  const senders = links.filter(([, to]) => to === receivers[0]).map(([from]) => from);
  const isOneWay = !links.some(([, to]) => to === first);
  return `the links ${isOneWay ? 'from' : 'between'} ${senders.join(', ')} ${isOneWay ? 'to' : 'and'} ${receivers.join(', ')} are cut, and all others work`;
}

/** Describes what follows a run's last step. `isAvailable` is that of the workload. */
export function describeEnd(isAvailable: boolean, { hasFaults }: { readonly hasFaults: boolean }): string {
  const cut = isAvailable && hasFaults ? 'all links are cut while each node is called; then ' : '';
  return `${cut}all faults end, and the final calls begin`;
}

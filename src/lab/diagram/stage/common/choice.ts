import type { ReactiveController } from 'lit';
import type { Algorithm } from '../../../model/api.ts';
import { ActionEvent, type Action } from '../../../common/action.ts';
import type { Moment } from '../../../playback/moments.ts';
import type { Picture } from '../../../model/view.ts';
import type { Flight } from '../../../playback/flights.ts';
import { isCrowd } from '../../layout/places.ts';
import type { StageHost } from './host.ts';

/** So many members have room for a handle on each link. The voters within a crowd have less room. */
const ALL_HANDLES = { ring: 5, crowd: 4 };

/** What has an open menu or panel. `message` is null if none was in flight when the panel was opened. */
export type Chosen =
  | { readonly kind: 'member'; readonly name: string }
  | { readonly kind: 'link'; readonly ends: readonly [string, string] }
  | { readonly kind: 'message'; readonly message: Flight | null };

/** The `data-name` of the button that opens it. No member can have the name of the messages' button. */
export function openerOf(chosen: Chosen): string {
  if (chosen.kind === 'message') return ' messages';
  return chosen.kind === 'member' ? chosen.name : String(chosen.ends);
}

/** What a person has chosen on the stage. */
export class Choice implements ReactiveController {
  chosen: Chosen | null = null;
  /** The open menu shows its further actions. */
  showsMore = false;
  /** The member whose links have handles. Null: all have. */
  hub: string | null = null;
  /** A crowd has a row for each member. */
  showsAllRows = false;
  #lastHub: string | null = null;
  /** A choice within a lesson holds while the same algorithm is in use. */
  #algorithm: { readonly shown: Algorithm; readonly inUse: Algorithm } | null = null;
  #inUse: Algorithm = 'raft';
  /** The person has left this picture for the present. */
  #left: Picture | null = null;
  /** Lets the stage move again. Null: the panel of messages has not stopped it. */
  #resume: (() => void) | null = null;

  constructor(
    private readonly host: StageHost,
    readonly inFlight: () => readonly Flight[],
  ) {
    host.addController(this);
  }

  hostConnected(): void {
    document.addEventListener('pointerdown', this.#onPointer);
  }

  hostDisconnected(): void {
    document.removeEventListener('pointerdown', this.#onPointer);
  }

  /** Forgets members that have left, and finds the hub: the member that was chosen last, or else the leader. */
  follow({ members, leader }: Moment): void {
    const { chosen } = this;
    const involved = chosen?.kind === 'member' ? [chosen.name] : chosen?.kind === 'link' ? chosen.ends : [];
    if (!involved.every((name) => members.some((one) => one.name === name))) this.chosen = null;
    const isCrowded = isCrowd(members);
    const names = members.flatMap(({ name, kind }) => (kind === 'voter' || !isCrowded ? name : []));
    const hub = [this.#lastHub, leader, ...names].find((name) => name !== null && names.includes(name));
    this.hub = names.length <= ALL_HANDLES[isCrowded ? 'crowd' : 'ring'] ? null : (hub ?? null);
  }

  isChosen(thing: Chosen): boolean {
    return this.chosen !== null && openerOf(this.chosen) === openerOf(thing);
  }

  /** Opens the menu of a member or a link. A second choice of the same thing closes it. */
  choose(chosen: Chosen): void {
    // The handle of a chosen link must stay, even if another member begins to lead.
    this.#lastHub = chosen.kind === 'member' ? chosen.name : this.hub;
    this.#open(this.isChosen(chosen) ? null : chosen);
  }

  /** Stops the stage, and shows this message. Without one, it shows the first that is in flight. */
  chooseMessage(flight?: Flight): void {
    this.#stop();
    this.showPresent();
    this.#open({ kind: 'message', message: flight ?? this.inFlight()[0] ?? null });
    void this.host.updateComplete.then(() =>
      requestAnimationFrame(() =>
        this.host.renderRoot.querySelector('.panel')?.scrollIntoView({ block: 'nearest' }),
      ),
    );
  }

  /** Carries out the actions of a button at this member or link. That button may disappear, so the focus moves to its object. */
  act(on: Chosen, actions: readonly Action[]): void {
    this.#open(null);
    this.#focus(on);
    // People act on the present, so they must see it.
    this.showPresent();
    this.host.playback?.live();
    for (const action of actions) this.host.dispatchEvent(new ActionEvent(action));
  }

  toggleMore(): void {
    this.showsMore = !this.showsMore;
    this.host.requestUpdate();
  }

  /** Closes the menu or panel, and returns the focus to where it was opened. */
  readonly close = (): void => {
    if (this.chosen !== null) this.#focus(this.chosen);
    this.#open(null);
  };

  readonly onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || this.chosen === null) return;
    // A dialog around the stage stays open.
    event.preventDefault();
    this.close();
  };

  /** A press beside a menu closes it. */
  readonly #onPointer = (event: PointerEvent): void => {
    if (this.chosen === null || this.chosen.kind === 'message') return;
    const isWithin = (target: EventTarget): boolean =>
      target instanceof Element && target.matches('.menu, [data-name][aria-expanded="true"]');
    if (!event.composedPath().some(isWithin)) this.#open(null);
  };

  algorithmFor(inUse: Algorithm): Algorithm {
    this.#inUse = inUse;
    if (this.#algorithm?.inUse !== inUse || this.host.sentence === '') this.#algorithm = null;
    return this.#algorithm?.shown ?? inUse;
  }

  showAlgorithm(shown: Algorithm): void {
    this.#algorithm = { shown, inUse: this.#inUse };
    this.host.requestUpdate();
  }

  toggleRows(): void {
    this.showsAllRows = !this.showsAllRows;
    this.host.requestUpdate();
  }

  /** The picture of the sentence, if the cluster has changed since. A person who acts on the cluster sees the present. */
  heldPicture(): Picture | null {
    const { view, saidIn } = this.host;
    if (view === null || saidIn === null || saidIn === this.#left) return null;
    return essenceOf(view) === essenceOf(saidIn) ? null : saidIn;
  }

  showPresent(): void {
    this.#left = this.host.saidIn;
    this.host.requestUpdate();
  }

  #open(chosen: Chosen | null): void {
    this.chosen = chosen;
    this.showsMore = false;
    if (chosen !== null) this.showPresent();
    if (chosen?.kind !== 'message') {
      this.#resume?.();
      this.#resume = null;
    }
    this.host.requestUpdate();
  }

  #focus(chosen: Chosen): void {
    for (const opener of this.host.renderRoot.querySelectorAll<HTMLElement>('[data-name]'))
      if (opener.dataset['name'] === openerOf(chosen)) opener.focus({ preventScroll: true });
  }

  /** A simulated cluster stops altogether, so that its messages can still be dropped. */
  #stop(): void {
    const { host } = this;
    const { playback } = host;
    if (playback === null || playback.isStill) return;
    if (playback.present !== null && playback.mode === 'live') {
      const steer = (what: 'pause' | 'play'): boolean =>
        host.dispatchEvent(new ActionEvent({ kind: 'steer', steer: { do: what } }));
      steer('pause');
      this.#resume = () => steer('play');
      return;
    }
    this.#resume = playback.mode === 'live' ? () => playback.live() : () => playback.play();
    playback.pause();
  }
}

/** What a sentence can say about a cluster. Followers learn of a commit a moment later, which changes no sentence. */
function essenceOf({ nodes, rules, live }: Picture): string {
  const reports = live.nodes.map(({ role, term, detail: { votedFor, log } }) => [
    role,
    term,
    votedFor,
    log.last,
    log.terms.at(-1),
    role === 'leader' && log.commitIndex,
  ]);
  return JSON.stringify([
    nodes.map(({ state }) => state),
    rules.map(({ id }) => id),
    reports,
    live.calls?.at(-1),
  ]);
}

import type { LitElement } from 'lit';
import type { Algorithm } from '../../../api.ts';
import { ActionEvent } from '../../../common/action.ts';
import type { Moment, Moments } from '../../../common/playback/moments.ts';
import type { Playback } from '../../../common/playback/playback.ts';
import type { Picture } from '../../../view.ts';
import type { Flight } from '../flights.ts';
import { isCrowd } from '../places.ts';

/** So many members have room for a handle on each link. The voters within a crowd have less room. */
const ALL_HANDLES = { ring: 5, crowd: 4 };
/** In place of a name, while the panel of messages is open. No member can have this name. */
export const MESSAGES = ' messages';

/** The name of a member, the two ends of a link, or `MESSAGES`. */
export type Chosen = string | readonly [string, string];

/** The diagram, as its details see it. */
interface Host extends LitElement {
  readonly view: Picture | null;
  readonly saidIn: Picture | null;
  readonly isFixed: boolean;
  readonly playback: Playback | null;
  readonly moments: Moments | null;
  inFlight(): readonly Flight[];
}

/** What a person has chosen in the diagram. */
export class Choice {
  chosen: Chosen | null = null;
  /** The message of the panel. Null: none is in flight, or the panel is closed. */
  message: Flight | null = null;
  /** The member whose links have handles. Null: all have. */
  hub: string | null = null;
  /** A crowd has a row for each member. */
  showsAllRows = false;
  #lastHub: string | null = null;
  /** The person's choice holds while the same algorithm is in use. */
  #algorithm: { readonly shown: Algorithm; readonly inUse: Algorithm } | null = null;
  #inUse: Algorithm = 'raft';
  /** The person has left this picture for the present. */
  #left: Picture | null = null;
  /** Lets the diagram move again. Null: the panel of messages has not stopped it. */
  #resume: (() => void) | null = null;

  constructor(readonly host: Host) {}

  /** Forgets members that have left, and finds the hub: the member that was chosen last, or else the leader. */
  follow(moment: Moment | null): void {
    const { members = [], leader = null } = moment ?? {};
    const isThere = (name: string): boolean => name === MESSAGES || members.some((one) => one.name === name);
    if (![this.chosen ?? []].flat().every(isThere)) this.chosen = null;
    const isCrowded = isCrowd(members);
    const names = members.flatMap(({ name, kind }) => (kind === 'voter' || !isCrowded ? name : []));
    const hub = [this.#lastHub, leader, ...names].find((name) => name !== null && names.includes(name));
    this.hub = names.length <= ALL_HANDLES[isCrowded ? 'crowd' : 'ring'] ? null : (hub ?? null);
  }

  /** A second choice of the same thing closes its panel. */
  choose(chosen: Chosen): void {
    // The handle of a chosen link must stay, even if another member begins to lead.
    this.#lastHub = typeof chosen === 'string' ? chosen : this.hub;
    this.#open(String(this.chosen) === String(chosen) ? null : chosen);
  }

  /** Stops the diagram, and shows this message. Without one, it shows the first that is in flight. */
  chooseMessage(flight?: Flight): void {
    this.#stop();
    this.showPresent();
    this.message = flight ?? this.host.inFlight()[0] ?? null;
    this.#open(MESSAGES);
  }

  /** Closes the panel, and returns the focus to where it was opened. */
  readonly close = (): void => {
    const name = String(this.chosen);
    this.#open(null);
    for (const opener of this.host.renderRoot.querySelectorAll<HTMLElement>('[data-name]'))
      if (opener.dataset['name'] === name) opener.focus();
  };

  readonly onKey = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape' && this.chosen !== null) this.close();
  };

  algorithmFor(inUse: Algorithm): Algorithm {
    this.#inUse = inUse;
    if (this.#algorithm?.inUse !== inUse) this.#algorithm = null;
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
    const { host } = this;
    this.chosen = chosen;
    if (chosen !== null) this.showPresent();
    if (chosen !== MESSAGES) {
      this.message = null;
      this.#resume?.();
      this.#resume = null;
    }
    host.requestUpdate();
    void host.updateComplete.then(async () => {
      const panel = host.renderRoot.querySelector<HTMLElement & Partial<LitElement>>('.panel');
      await panel?.updateComplete;
      requestAnimationFrame(() => panel?.scrollIntoView({ block: 'nearest' }));
    });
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

import { html, type ReactiveController, type ReactiveControllerHost } from 'lit';
import '../common/look/library.ts';
import { isCalm } from '../common/look/reduced-motion.ts';
import type { StageDetails } from '../model/view.ts';
import { Show, type Clip, type Frame } from '../playback/show.ts';
import './stage/stage.ts';
import * as text from '../texts/narration.ts';

/** Caps the elapsed time per frame, so that the show does not skip ahead while the page is hidden. */
const MAX_FRAME_MS = 250;

type Command = (show: Show) => void;

const next: Command = (show) => show.next();
const back: Command = (show) => show.goTo(show.step - 1);
const toggle: Command = (show) => show.toggle();

/** Includes the keys that presentation remotes send. */
const KEYS: Readonly<Partial<Record<string, Command>>> = {
  ArrowRight: next,
  PageDown: next,
  ArrowLeft: back,
  PageUp: back,
  Home: (show) => show.goTo(-Infinity),
  End: (show) => show.goTo(Infinity),
  ' ': toggle,
};

/** The player of stories and counterexamples: a show's clock, keys and buttons. The host lays out the page. */
export class ShowPlayer implements ReactiveController {
  readonly show: Show;
  #frame = 0;

  constructor(
    private readonly host: ReactiveControllerHost,
    clips: readonly Clip[],
    { isNarrated }: { readonly isNarrated: boolean },
  ) {
    this.show = new Show(clips, { isNarrated, isCalm: isCalm() });
    host.addController(this);
  }

  hostConnected(): void {
    this.#run(performance.now());
  }

  hostDisconnected(): void {
    cancelAnimationFrame(this.#frame);
  }

  perform(command: Command): void {
    command(this.show);
    this.host.requestUpdate();
    this.#run(performance.now());
  }

  readonly onKey = (event: KeyboardEvent): void => {
    const command = KEYS[event.key];
    if (command === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    // Let Space activate a focused button.
    if (command === toggle && event.composedPath()[0] instanceof HTMLButtonElement) return;
    event.preventDefault();
    this.perform(command);
  };

  /** The buttons stay enabled at both ends, because a disabled button would lose the keyboard focus. */
  buttons(): unknown {
    const { isOver, isPlaying } = this.show;
    const button = (command: Command, label: string, isMain = false): unknown =>
      html`<wa-button
        size="s"
        variant=${isMain ? 'brand' : 'neutral'}
        appearance=${isMain ? 'accent' : 'outlined'}
        ?data-repeatable=${command !== toggle}
        @click=${() => this.perform(command)}
        >${label}</wa-button
      >`;
    const toggles = isOver ? text.again : isPlaying ? text.pause : text.play;
    return html`${button(back, text.back)} ${button(toggle, toggles)} ${button(next, text.next, !isOver)}`;
  }

  #run(last: number): void {
    const { show } = this;
    cancelAnimationFrame(this.#frame);
    if (!show.isRunning) return;
    this.#frame = requestAnimationFrame((now) => {
      const { hasSettled, step } = show;
      show.pass(Math.min(MAX_FRAME_MS, Math.max(0, now - last)));
      if (!hasSettled || show.step !== step) this.host.requestUpdate();
      this.#run(now);
    });
  }
}

/** Draws a frame. The stage highlights what `sentence` mentions. */
export function stageOf(
  { picture, flights }: Frame,
  sentence: string,
  shows: StageDetails | undefined,
): unknown {
  return html`<tabraft-stage
    told
    .isFixed=${true}
    .view=${picture}
    .flights=${flights}
    .sentence=${sentence}
    .shows=${shows}
  ></tabraft-stage>`;
}

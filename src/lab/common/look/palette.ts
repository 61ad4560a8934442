import type { ReactiveController, ReactiveControllerHost } from 'lit';
import { onThemeInForce } from './theme.ts';

/** Returns the colour of a design token defined in theme.css. */
export type ColourOf = (token: string) => string;

/** Caches the theme's colours for a canvas. Reading computed styles in each frame would cost as much as painting. */
export class Palette implements ReactiveController {
  readonly #colours = new Map<string, string>();
  #unsubscribe: (() => void) | null = null;

  /** Calls `onChange` when the colours change and the canvas needs repainting. */
  constructor(
    private readonly host: ReactiveControllerHost & HTMLElement,
    private readonly onChange: () => void,
  ) {
    host.addController(this);
  }

  hostConnected(): void {
    this.#colours.clear();
    this.#unsubscribe = onThemeInForce(() => {
      this.#colours.clear();
      this.onChange();
    });
  }

  hostDisconnected(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = null;
  }

  readonly of: ColourOf = (token) => {
    let colour = this.#colours.get(token);
    if (colour === undefined) {
      colour = getComputedStyle(this.host).getPropertyValue(token);
      this.#colours.set(token, colour);
    }
    return colour;
  };
}

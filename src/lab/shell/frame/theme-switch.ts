import { LitElement, css, html } from 'lit';
import { customElement, state } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { icon, type IconName } from '../../common/look/icons.ts';
import {
  applyTheme,
  chooseTheme,
  onThemeChosenElsewhere,
  rememberedTheme,
  THEMES,
  type Theme,
} from '../../common/look/theme.ts';
import * as text from '../../texts/shell.ts';

const LOOKS: Readonly<Record<Theme, { icon: IconName; name: string; title: string }>> = {
  system: { icon: 'theme-system', name: text.system, title: text.asSystem },
  light: { icon: 'theme-light', name: text.light, title: text.alwaysLight },
  dark: { icon: 'theme-dark', name: text.dark, title: text.alwaysDark },
};

/** Chooses the theme of the page, for all tabs of this browser. */
@customElement('tabraft-theme-switch')
export class ThemeSwitch extends LitElement {
  @state() private theme: Theme = rememberedTheme();
  #unsubscribe: (() => void) | null = null;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: flex;
        align-items: center;
        justify-content: space-between;
        gap: var(--gap-4);
        padding-inline-start: var(--gap-3);
        font: 500 0.875rem var(--font);
      }
      fieldset {
        display: flex;
        margin: 0;
        padding: 2px;
        border: 0;
        border-radius: var(--radius-small);
        background: var(--sunken);
      }
      label {
        position: relative;
        display: grid;
        place-items: center;
        inline-size: var(--control);
        block-size: calc(var(--control) - 0.375rem);
        border-radius: 0.375rem;
        color: var(--ink-soft);
        cursor: pointer;
        touch-action: manipulation;
      }
      label:hover {
        color: var(--ink);
      }
      label:has(:checked) {
        background: var(--surface);
        color: var(--ink);
        box-shadow: inset 0 0 0 1px var(--line-strong);
      }
      label:has(:focus-visible) {
        outline: 2px solid var(--focus);
        outline-offset: 1px;
      }
      input {
        position: absolute;
        inset: 0;
        inline-size: 100%;
        block-size: 100%;
        margin: 0;
        opacity: 0;
        cursor: inherit;
      }
      @media (forced-colors: active) {
        label:has(:checked) {
          forced-color-adjust: none;
          background: Highlight;
          color: HighlightText;
        }
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    this.theme = rememberedTheme();
    this.#unsubscribe = onThemeChosenElsewhere((theme) => {
      this.theme = theme;
      applyTheme(theme);
    });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#unsubscribe?.();
  }

  override render(): unknown {
    return html`
      <span id="name">${text.theme}</span>
      <fieldset aria-labelledby="name">${THEMES.map((theme) => this.#renderChoice(theme))}</fieldset>
    `;
  }

  #renderChoice(theme: Theme): unknown {
    const look = LOOKS[theme];
    return html`<label title=${look.title}>
      <input
        type="radio"
        name="theme"
        .checked=${theme === this.theme}
        @change=${() => this.#choose(theme)}
      />
      ${icon(look.icon)}<span class="hidden-text">${look.name}</span>
    </label>`;
  }

  #choose(theme: Theme): void {
    this.theme = theme;
    chooseTheme(theme);
  }
}

import { LitElement, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { hearsNoLeader, type PageView } from '../../model/view.ts';
import { statusText, documentTitle } from '../../texts/shell.ts';
import * as text from '../../texts/shell.ts';
import { chromaOf, hueOf } from '../../common/names.ts';

/** Announces this node's status, elections and fault changes to screen readers. */
@customElement('tabraft-announcer')
export class LiveAnnouncer extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** The built-in Raft's elections are not announced while the page shows the user's module. */
  @property({ attribute: false }) showsModule = false;
  @state() private text = '';

  #leader: string | null = null;
  #rules: readonly string[] = [];

  static override readonly styles = [controls];

  override willUpdate(): void {
    const { view } = this;
    if (view === null) return;
    const said = [this.#election(view), this.#faults(view)].filter((sentence) => sentence !== null);
    if (said.length > 0) this.text = said.join(' ');
  }

  override render(): unknown {
    const { view } = this;
    return html`<div class="hidden-text">
      <p>${text.thisNodeIs} ${view?.status.name ?? text.noName}</p>
      <p role="status" aria-label=${text.state} aria-atomic="true">
        ${this.showsModule ? text.builtInRaft : ''}
        ${view && (view.simulated?.seatText ?? statusText(view, hearsNoLeader(view)))}
      </p>
      <p role="status" aria-label=${text.subject}>${this.text}</p>
    </div>`;
  }

  #election({ status: { leader, term } }: PageView): string | null {
    if (leader === this.#leader) return null;
    this.#leader = leader;
    if (this.showsModule) return null;
    return leader === null ? text.noLeader : text.leads(leader, term);
  }

  #faults({ rules }: PageView): string | null {
    const ids = rules.map(({ id }) => id);
    const before = this.#rules;
    if (ids.length === before.length && ids.every((id) => before.includes(id))) return null;
    this.#rules = ids;
    return ids.length === 0 ? text.noRules : text.rules(ids.length);
  }
}

/** Shows the node's name in the browser's tab strip: in the title and as the icon. */
export function showInTabStrip(view: PageView, showsModule: boolean): void {
  const title = documentTitle(view, showsModule);
  if (document.title !== title) document.title = title;
  const { name } = view.status;
  const href = iconOf(name);
  let link = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
  if (link === null) {
    link = document.createElement('link');
    link.rel = 'icon';
    document.head.append(link);
  }
  if (link.href !== href) link.href = href;
}

function iconOf(name: string | null): string {
  // Names contain only letters, digits, - and _, so they need no escaping.
  const letters = (name ?? '·').slice(0, 2);
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="oklch(0.45 ${chromaOf(name)} ${hueOf(name)})"/><text x="16" y="23" font-family="monospace" font-weight="700" font-size="${letters.length > 1 ? 16 : 21}" text-anchor="middle" fill="white">${letters}</text></svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

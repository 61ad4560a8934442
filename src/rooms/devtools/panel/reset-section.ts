import { html, nothing, type TemplateResult } from 'lit';
import { resetRoom, type ResetResult } from '../room/reset.ts';
import type { MemberTarget } from '../room/target.ts';
import { button, code, notice, type Section } from './parts.ts';

export class ResetSection implements Section {
  readonly title = 'Reset';
  #stage: 'idle' | 'confirming' | 'running' = 'idle';
  #result: ResetResult | null = null;

  constructor(
    private readonly target: MemberTarget,
    private readonly update: () => void,
  ) {}

  render(): TemplateResult {
    const isRunning = this.#stage === 'running';
    const options = { look: 'danger', isDisabled: isRunning, takesFocus: true } as const;
    return html`<div class="page form">
      <h2>Reset the room</h2>
      <p>
        Deletes all keys, timers and guest invitations, and the actions’ version, on all devices. Offline
        devices follow when they return.
      </p>
      <p class="soft">Members, the member link and held locks stay. Open tabs can write again at once.</p>
      ${this.#stage === 'confirming' ? this.#question() : button(isRunning ? 'Resetting…' : 'Reset room…', () => this.#ask(), options)}
      <div role="status">${this.#result === null ? nothing : describe(this.#result)}</div>
    </div>`;
  }

  pause(): void {
    this.dismiss();
  }

  dismiss(): boolean {
    if (this.#stage !== 'confirming') return false;
    this.#stage = 'idle';
    this.update();
    return true;
  }

  /** Cancel is first and takes the focus, so that neither a double click nor a repeated Enter confirms. */
  #question(): TemplateResult {
    return html`<div class="row" role="alertdialog" aria-labelledby="question">
      <strong id="question"
        >Reset room ${code(this.target.room.roomId)} for everyone? This cannot be undone.</strong
      >
      <div class="row">
        ${button('Cancel', () => this.dismiss(), { takesFocus: true })}
        ${button('Delete everything', () => this.#reset(), { look: 'danger' })}
      </div>
    </div>`;
  }

  #ask(): void {
    this.#stage = 'confirming';
    this.update();
  }

  async #reset(): Promise<void> {
    if (this.#stage !== 'confirming') return;
    this.#stage = 'running';
    this.#result = null;
    this.update();
    this.#result = await resetRoom(this.target);
    this.#stage = 'idle';
    this.update();
  }
}

function describe(result: ResetResult): TemplateResult {
  switch (result.outcome) {
    case 'ok':
      return notice('good', 'The room was reset.');
    case 'failed':
      return notice('bad', `This attempt deleted nothing. ${result.reason}`);
    case 'unknown':
      return notice(
        'doubt',
        `The reset was interrupted. It may have happened or may still happen, but never in part. Repeat it to be sure. ${result.reason}`,
      );
  }
}

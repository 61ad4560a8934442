import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { live } from 'lit/directives/live.js';
import { NODES, type Act, type Setup } from '../../sim/steered/script.ts';
import type { Algorithm } from '../model/api.ts';
import { workloadIn } from '../model/algorithms.ts';
import { controls } from '../common/look/controls.ts';
import * as views from '../texts/views.ts';
import type { OperationRecord } from '../model/operation.ts';
import '../start/client.ts';
import { hasLeader, stateOf, type PageView } from '../model/view.ts';
import type { ModuleStory, SimulatedView } from '../model/simulation.ts';
import { FIRST_MODULE_SETUP, FIRST_SETUP } from '../simulated/player.ts';
import './steer.ts';
import { SLOW_DISK_MS, steer, steerButton, valueOf } from './steer.ts';
import * as text from '../texts/simulated.ts';
import { whatIsOff, SAFETY_RULES, type SafetyRule } from '../simulated/safety-rules.ts';
import { ActionEvent } from '../common/action.ts';
import { label } from '../common/look/label.ts';
import * as playText from '../texts/play.ts';

/** Raft's safety rules. Each has a story of what goes wrong without it, and a switch for free play. */
@customElement('tabraft-rule-switches')
export class RuleSwitches extends LitElement {
  /** The setup of the present run. */
  @property({ attribute: false }) setup: Setup = FIRST_SETUP;

  static override readonly styles = [
    controls,
    css`
      li {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-2);
        padding-block: var(--gap-2);
        border-block-start: 1px solid var(--line);
      }
      .row {
        column-gap: var(--gap-4);
      }
      .check {
        position: relative;
      }
    `,
  ];

  override render(): unknown {
    return html`<section aria-labelledby="heading">
      <header><h2 id="heading">${views.whyRules}</h2></header>
      <p>${playText.aboutStories}</p>
      <ul>
        ${SAFETY_RULES.map((rule) => this.#rule(rule))}
      </ul>
    </section>`;
  }

  #rule({ mutant, rule, without, source, also }: SafetyRule): unknown {
    const isOff = this.setup.mutant === mutant;
    const tell = (): boolean => this.dispatchEvent(new ActionEvent({ kind: 'story', name: mutant }));
    const toggle = ({ target }: Event): void => {
      const isOn = (target as HTMLInputElement).checked;
      steer(this, { do: 'start', setup: { ...FIRST_SETUP, mutant: isOn ? null : mutant } });
    };
    return html`<li>
      <div>
        <strong>${rule}</strong>
        <p class="small soft">${without} ${source} ${also}</p>
      </div>
      <div class="row">
        <wa-button variant="brand" size="s" @click=${tell}
          >${label(playText.story, `${playText.story}: ${rule}`)}</wa-button
        >
        <label class="check"
          ><input
            type="checkbox"
            role="switch"
            .checked=${live(!isOff)}
            @change=${toggle}
          />${label(playText.inForce, `${playText.inForce}: ${rule}`)}</label
        >
        <strong class="small bad" ?hidden=${!isOff}>${playText.isOff}</strong>
      </div>
      ${isOff ? recipeOf(this.setup) : nothing}
    </li>`;
  }
}

/** Says how to provoke a violation, if free play has a rule disabled. */
function recipeOf({ kind, mutant }: Setup): unknown {
  const off = SAFETY_RULES.find((rule) => rule.mutant === mutant);
  if (off === undefined || kind !== 'free') return nothing;
  return html`<p class="recipe small">
    <strong>${playText.howTo}</strong> ${off.recipe} <span class="soft">${playText.where}</span>
  </p>`;
}

const MAX_SEED = 1_000_000;
const SIZES = Array.from({ length: NODES.most - NODES.least + 1 }, (_, at) => NODES.least + at);
const LATENCIES_MS = [5, 20, 50, 100];
const LOADS = ['none', 'raft', 'abd'] as const;

/** Controls for a simulated cluster: a client, the setup, a share link, the election timers and the disks. */
@customElement('tabraft-free-play')
export class FreePlay extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** The user's operations, newest first. */
  @property({ attribute: false }) records: readonly OperationRecord[] = [];
  @property({ attribute: false }) algorithm: Algorithm = 'raft';

  static override readonly styles = [
    controls,
    css`
      .part {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-2);
        border-block-start: 1px solid var(--line);
        padding-block-start: var(--gap-3);
      }
      .story {
        display: grid;
        gap: var(--gap-1);
        max-block-size: 16rem;
        overflow: auto;
        overflow-wrap: anywhere;
      }
      .story li {
        display: flex;
        align-items: center;
        gap: var(--gap-2);
      }
      .story wa-button {
        flex: 0 0 6rem;
      }
      .setup {
        align-items: end;
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    if (view?.simulated === undefined) return nothing;
    const { simulated } = view;
    const { module, setup } = simulated;
    return html`<section aria-labelledby="heading">
      <header>
        <h2 id="heading">${views.freePlay}</h2>
        <span class="small soft"
          >${(module ? text.moduleRun : text.run)(setup.seed)}
          <span class="mono hash">${simulated.hash}</span></span
        >
      </header>
      ${module ? storyOf(module, simulated.ms) : nothing}
      <tabraft-client
        .heading=${text.clientAt(simulated.seat)}
        .records=${this.records}
        .hasLeader=${hasLeader(view)}
        .algorithm=${this.algorithm}
        .workload=${workloadIn(this.algorithm, view)}
      ></tabraft-client>
      ${this.#setup(view, simulated)} ${ruleThatIsOff(simulated.setup)}
      <div class="part">
        <h3>${text.share}</h3>
        <tabraft-share-link .link=${simulated.link}></tabraft-share-link>
      </div>
      <div class="part" ?hidden=${module !== undefined}>
        <h3>${text.timers}</h3>
        ${timersOf(view)}
      </div>
      <div class="part" ?hidden=${module !== undefined}>
        <h3>${text.disks}</h3>
        ${disksOf(view, simulated)}
      </div>
    </section>`;
  }

  /** Renders the setup controls. Changing the setup starts a new simulation. */
  #setup({ status }: PageView, { setup, seat }: SimulatedView): unknown {
    const isFree = setup.kind === 'free' || (setup.kind === 'module' && setup.plan === null);
    const first = setup.kind === 'module' ? FIRST_MODULE_SETUP : FIRST_SETUP;
    const free = isFree ? setup : first;
    const start = (change: { nodes?: number; seed?: number; latencyMs?: number; load?: 'none' }): void =>
      steer(this, { do: 'start', setup: { ...free, ...change } });
    const choice = <T extends string | number>(
      name: string,
      options: readonly (readonly [T, string])[],
      chosen: T | null,
      onChange: (value: string) => void,
    ): unknown =>
      html`<label class="field"
        ><span class="label">${name}</span>
        <select @change=${(event: Event) => onChange(valueOf(event))}>
          ${chosen === null ? html`<option selected disabled>${setup.kind === 'plain' ? text.fixed : text.bySeed}</option>` : nothing}
          ${options.map(([value, shown]) => html`<option value=${value} .selected=${value === chosen}>${shown}</option>`)}
        </select></label
      >`;
    return html`<div class="row setup">
      ${choice(
        text.nodes,
        SIZES.map((size) => [size, String(size)] as const),
        isFree ? free.nodes : null,
        (size) => start({ nodes: Number(size) }),
      )}
      ${
        free.kind === 'module'
          ? choice(
              text.latency,
              LATENCIES_MS.map((ms) => [ms, text.milliseconds(ms)] as const),
              isFree ? free.latencyMs : null,
              (ms) => start({ latencyMs: Number(ms) }),
            )
          : choice(
              text.clients,
              LOADS.map((load) => [load, text.loads[load]] as const),
              isFree ? free.load : null,
              (load) => start({ load: load as 'none' }),
            )
      }
      ${choice(
        text.yourNode,
        status.members.map(({ name }) => [name, name] as const),
        seat,
        (name) => steer(this, { do: 'seat', name }),
      )}
      <wa-button appearance="outlined" @click=${() => start({ seed: Math.ceil(Math.random() * MAX_SEED) })}
        >${text.newRun}</wa-button
      >
    </div>`;
  }
}

function storyOf({ steps, evidence }: ModuleStory, nowMs: number): unknown {
  const step = ({ ms, text: what }: ModuleStory['steps'][number]): unknown =>
    html`<li class=${ms > nowMs ? 'soft' : ''}>
      ${steerButton(text.milliseconds(ms), { do: 'seek', ms }, text.goTo(ms, what))} ${what}
    </li>`;
  return html`<div class="part" ?hidden=${evidence.length === 0}>
      <h3 class="bad">${text.evidence}</h3>
      <ol class="story small mono" tabindex="0">
        ${evidence.map((line) => html`<li>${line}</li>`)}
      </ol>
    </div>
    <div class="part" ?hidden=${steps.length === 0}>
      <h3>${text.planned}</h3>
      <ol class="story small">
        ${steps.map(step)}
      </ol>
    </div>`;
}

function ruleThatIsOff(setup: Setup): unknown {
  const off = whatIsOff(setup);
  if (off === null) return nothing;
  // A challenge is not valid with different rules, so start free play instead.
  const mended = setup.kind === 'plain' ? FIRST_SETUP : { ...setup, mutant: null };
  return html`<div class="row">
      <strong class="small bad">${off}</strong>
      ${steerButton(text.switchOn, { do: 'start', setup: mended })}
    </div>
    ${recipeOf(setup)}`;
}

function timersOf({ status, live, nodes }: PageView): unknown {
  const waiting = status.members.filter(
    ({ id, name }) =>
      stateOf(nodes, name) === 'running' &&
      live.nodes.some(({ memberId, detail }) => memberId === id && detail.timer !== null),
  );
  return html`<p class="small soft">${text.aboutTimers}</p>
    <div class="row">
      ${waiting.map(({ name }) => steerButton(name, { do: 'act', act: ['time-out', name] }, text.timeOut(name)))}
    </div>`;
}

function disksOf({ status }: PageView, { slowDisks }: SimulatedView): unknown {
  const toggle = (name: string): unknown => {
    const isSlow = slowDisks.includes(name);
    const act: Act = ['slow-disk', name, isSlow ? 0 : SLOW_DISK_MS];
    return steerButton(isSlow ? text.speedUp(name) : text.slowDown(name), { do: 'act', act });
  };
  return html`<p class="small soft">${text.aboutDisks(SLOW_DISK_MS)}</p>
    <div class="row">${status.members.map(({ name }) => toggle(name))}</div>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-free-play': FreePlay;
  }
}

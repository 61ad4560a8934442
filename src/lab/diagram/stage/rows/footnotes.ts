import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { hasLog } from '../../../../harness/cluster/algorithms.ts';
import { LESSON_MARK } from '../../../common/entry-label.ts';
import { scriptOf } from '../../../../shared/base/script-keys.ts';
import { extensionIn, transportOf, type LinkTransport } from '../../findings/footnotes.ts';
import { isLeaderHeard, summaryOf } from '../../findings/summary.ts';
import type { Cells, StageScene } from '../scene.ts';
import * as text from '../../../texts/stage.ts';

type Remark = readonly [label: string, fact: string, reason: string];

/** The line below the rows. It explains any surprising behaviour currently shown, and then the symbols. */
export function footnotes(scene: StageScene, cells: Cells): unknown {
  const { signs } = cells;
  const { figures, calls, links, moment } = scene;
  const shown = [...calls.slice(-1), ...figures.flatMap(({ live }) => live?.detail.copy ?? [])];
  const hasLessonKey = cells.hasLessonKey === true || shown.some(({ key }) => scriptOf(key) === 'lesson');
  const transport = transportOf(links, moment.states);
  const remark = aboutPaper(scene) ?? aboutTransport(transport);
  return keyed(
    String([hasLessonKey, remark, signs]),
    html`<p class="footnotes">
      ${remark === null ? nothing : remarkView(remark)}
      ${hasLessonKey ? note(LESSON_MARK, text.lessonKey) : nothing}
      ${signs.map(([sign, meaning]) => note(sign, meaning))}
      ${transport?.kind === 'webrtc' ? note(text.links, text.overWebRtc) : nothing}
    </p>`,
  );
}

export function note(sign: string, meaning: string): unknown {
  return html`<span><b>${sign}</b> ${meaning}</span>`;
}

function remarkView([label, fact, reason]: Remark): unknown {
  return html`<span class="remark" title=${reason}><b>${label}</b> ${fact}</span> <span>${reason}</span>`;
}

function aboutPaper({ algorithm, figures, links, moment, host, calls, picture }: StageScene): Remark | null {
  if (!hasLog(algorithm) || picture.live.isRecorded === true) return null;
  const cluster = { figures, links, rules: moment.rules, algorithm, seats: host.seats };
  const isUnheard = summaryOf(cluster).lead.kind === 'stranded' && !isLeaderHeard(cluster);
  // Exclude stories and challenges (`plain`): their timers never expire on their own, so the leader won't step down.
  const isStranded = isUnheard && picture.simulated?.setup.kind !== 'plain';
  const extension = extensionIn({ figures, newestCall: calls.at(-1), isStranded });
  return extension && [text.notInPaper, ...text.extensions[extension.kind](extension.name)];
}

function aboutTransport(transport: LinkTransport | null): Remark | null {
  if (transport === null || transport.kind === 'webrtc') return null;
  const subject = transport.kind === 'unsupported' ? transport.name : transport.ends.join('–');
  return [text.noWebRtc, ...text.whyNoWebRtc[transport.kind](subject)];
}

import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { LESSON_MARK } from '../../../common/entry-label.ts';
import { scriptOf } from '../../../../shared/base/script-keys.ts';
import { abd } from '../../../model/texts/algorithms.ts';
import { extensionIn } from '../../findings/extensions.ts';
import { isLeaderHeard, summaryOf } from '../../findings/summary.ts';
import { transportOf, type LinkTransport } from '../../findings/transport.ts';
import { FOLDED } from './logs.ts';
import type { StageScene } from '../common/scene.ts';
import * as text from '../../texts/stage/footnotes.ts';

type Remark = readonly [label: string, fact: string, reason: string];

/** The line below the rows. It explains any surprising behaviour currently shown, and then the symbols. */
export function footnotes(scene: StageScene): unknown {
  const { algorithm, figures, calls, links, moment } = scene;
  const shown = [...calls.slice(-1), ...figures.flatMap(({ live }) => live?.detail.copy ?? [])];
  const hasLessonKey = shown.some(({ key }) => scriptOf(key) === 'lesson');
  const transport = transportOf(links, moment.states);
  const remark = aboutPaper(scene) ?? aboutTransport(transport);
  const note = (sign: string, meaning: string): unknown => html`<span><b>${sign}</b> ${meaning}</span>`;
  return keyed(
    String([hasLessonKey, remark]),
    html`<p class="footnotes">
      ${remark === null ? nothing : remarkView(remark)}
      ${hasLessonKey ? note(LESSON_MARK, text.lessonKey) : nothing}
      ${algorithm === 'abd' ? [note(abd, text.aboutAbd), note(text.phases, text.aboutPhases)] : [note(FOLDED, text.folded), note(text.term, text.aboutTerm)]}
      ${transport?.kind === 'webrtc' ? note(text.links, text.overWebRtc) : nothing}
    </p>`,
  );
}

function remarkView([label, fact, reason]: Remark): unknown {
  return html`<span class="remark" title=${reason}><b>${label}</b> ${fact}</span> <span>${reason}</span>`;
}

function aboutPaper({ algorithm, figures, links, moment, host, calls, picture }: StageScene): Remark | null {
  if (algorithm === 'abd' || picture.live.isRecorded === true) return null;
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

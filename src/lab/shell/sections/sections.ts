import { html, nothing } from 'lit';
import { offersCas, workloadIn } from '../../model/algorithms.ts';
import * as text from '../../texts/views.ts';
import { canStartAnew } from '../../model/view.ts';
import type { FilterKeysEvent } from '../../use/states-table.ts';
import type { Section } from './section.ts';

/** Faults and the sections of Inspect share much code, so they are one download. */
const loadInspect = (): Promise<unknown> => import('../../inspect/inspect.ts');

/** All sections of the page. Within a view, they are listed in navigation order. */
export const SECTIONS = [
  {
    id: 'start',
    label: text.start,
    inView: 'start',
    only: 'real',
    load: () => import('../../start/start.ts'),
    render: ({ id, isHidden, view }, { algorithm, records, tour }) =>
      html`<tabraft-start
        id=${id}
        ?hidden=${isHidden}
        .view=${view}
        .algorithm=${algorithm}
        .records=${records}
        .progress=${tour?.progress}
      ></tabraft-start>`,
  },
  {
    id: 'lessons',
    label: text.lessons,
    inView: 'learn',
    load: () => import('../../learn/lessons.ts'),
    render: ({ id, isHidden, view }, { classroom }) =>
      html`<tabraft-lessons
        id=${id}
        ?hidden=${isHidden}
        .view=${view}
        .tally=${classroom?.tally ?? null}
      ></tabraft-lessons>`,
  },
  {
    id: 'data',
    label: text.data,
    inView: 'use',
    load: () => import('../../use/data.ts'),
    render: ({ id, isHidden }, { current, records, states, algorithm, locks }) =>
      html`<tabraft-data
        id=${id}
        ?hidden=${isHidden}
        .records=${records}
        .states=${states.view}
        .algorithm=${algorithm}
        .hasCas=${offersCas(algorithm, current)}
        .workload=${workloadIn(algorithm, current)}
        .locks=${current.simulated ? null : locks.view}
        .keeping=${current.simulated ? null : current.keeping}
        @tabraft-filter-keys=${({ detail }: FilterKeysEvent) => states.setFilter(detail)}
      ></tabraft-data>`,
  },
  {
    id: 'faults',
    label: text.faults,
    inView: 'faults',
    showsHeartbeats: true,
    load: loadInspect,
    render: ({ id, isHidden, view }) =>
      html`<tabraft-faults id=${id} ?hidden=${isHidden} .view=${view}></tabraft-faults>`,
  },
  {
    id: 'timeline',
    label: text.timeline,
    inView: 'inspect',
    isList: true,
    showsHeartbeats: true,
    load: loadInspect,
    render: (
      { id, isHidden, view },
      { algorithm, records, playback, moments, readEntry, exportRange, wanted },
    ) =>
      html`<tabraft-timeline-section
        id=${id}
        ?hidden=${isHidden}
        .view=${view}
        .playback=${playback}
        .moments=${moments}
        .read=${readEntry}
        .records=${records}
        .wanted=${wanted}
        .algorithm=${algorithm}
        @tabraft-export-range=${exportRange}
      ></tabraft-timeline-section>`,
  },
  {
    id: 'logs',
    label: text.logs,
    inView: 'inspect',
    isOfRaft: true,
    isList: true,
    load: loadInspect,
    render: ({ id, isHidden, view }, { playback, moments, readEntry }) =>
      html`<tabraft-logs
        id=${id}
        ?hidden=${isHidden}
        .view=${view}
        .moments=${moments}
        .playback=${playback}
        .read=${readEntry}
      ></tabraft-logs>`,
  },
  {
    id: 'tests',
    label: text.tests,
    inView: 'inspect',
    only: 'real',
    load: loadInspect,
    render: ({ id, isHidden, view }) =>
      html`<tabraft-tests id=${id} ?hidden=${isHidden} .view=${view}></tabraft-tests>`,
  },
  {
    id: 'curves',
    label: text.curves,
    inView: 'inspect',
    isOfRaft: true,
    load: loadInspect,
    render: ({ id, isHidden, view }, { playback }) =>
      html`<tabraft-curves
        id=${id}
        ?hidden=${isHidden}
        .live=${view.live}
        .playback=${playback}
      ></tabraft-curves>`,
  },
  {
    id: 'promises',
    label: text.promises,
    inView: 'inspect',
    isOfRaft: true,
    isList: true,
    load: loadInspect,
    render: ({ id, isHidden, view }, { playback, moments }) =>
      html`<tabraft-promises
        id=${id}
        ?hidden=${isHidden}
        .view=${view}
        .moments=${moments}
        .playback=${playback}
      ></tabraft-promises>`,
  },
  {
    id: 'join',
    label: text.join,
    inView: 'invite',
    only: 'real',
    load: () => import('../../invite/join.ts'),
    render: ({ id, isHidden, view }, { pairing, carriedLink, classroom }) =>
      html`<tabraft-join
        id=${id}
        ?hidden=${isHidden}
        .link=${view.joinLink}
        .canStartAnew=${canStartAnew(view)}
        .pairing=${pairing}
        .carriedLink=${carriedLink}
        ><tabraft-class-panel slot="class" .view=${classroom?.view ?? null}></tabraft-class-panel
      ></tabraft-join>`,
  },
  {
    id: 'play',
    label: text.freePlay,
    inView: 'play',
    only: 'simulated',
    render: ({ id, isHidden, view }, { records, algorithm }) =>
      html`<tabraft-free-play
        id=${id}
        ?hidden=${isHidden}
        .view=${view}
        .records=${records}
        .algorithm=${algorithm}
      ></tabraft-free-play>`,
  },
  {
    id: 'challenges',
    label: text.challenges,
    inView: 'play',
    only: 'simulated',
    render: ({ id, isHidden, view }) =>
      html`<tabraft-challenges id=${id} ?hidden=${isHidden} .view=${view}></tabraft-challenges>`,
  },
  {
    id: 'rules',
    label: text.whyRules,
    inView: 'play',
    only: 'simulated',
    render: ({ id, isHidden }, { current: { simulated } }) =>
      simulated === undefined
        ? nothing
        : html`<tabraft-rule-switches
            id=${id}
            ?hidden=${isHidden}
            .setup=${simulated.setup}
          ></tabraft-rule-switches>`,
  },
] as const satisfies readonly Section[];

export type SectionId = (typeof SECTIONS)[number]['id'];

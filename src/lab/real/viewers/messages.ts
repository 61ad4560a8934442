import * as v from 'valibot';
import { ALGORITHM_IDS } from '../../../harness/cluster/algorithms.ts';
import { Id, browserMeshWeb, Mesh, deriveKeys, WITHOUT_NODE, type MeshHandlers } from '../../../tab/index.ts';
import { MAX_MEMBERS } from '../../../core/raft/log-entry.ts';
import type { ClassScene } from '../../model/classroom.ts';
import { BriefEntrySchema, Key, NODE_STATES, LiveNodeSchema, Name, Rule, Time } from '../tabs/messages.ts';
import { ViolationText } from '../verdicts/cluster-verdicts.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { createId } from '../../../shared/base/base64url.ts';
import { createIceServers } from '../../site/load-config.ts';
import { CLASS } from './link.ts';

/**
 * The messages between a teacher's page and its followers. Anybody with the link of the class can send them, so both
 * sides parse what they receive.
 */

const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const Text = v.pipe(v.string(), v.maxLength(2000));
const MAX_OPTIONS = 8;
export const MAX_SCENE_ENTRIES = 128;
export const MAX_SCENE_CALLS = 12;

const Flag = v.exactOptional(v.boolean());
const DetailsSchema = v.object({
  votes: Flag,
  voters: Flag,
  indexes: Flag,
  heartbeats: Flag,
  noOps: Flag,
  entries: v.exactOptional(v.pipe(v.array(Count), v.maxLength(MAX_SCENE_ENTRIES), v.readonly())),
});

const LessonSceneSchema = v.object({
  title: Text,
  step: Count,
  steps: Count,
  text: Text,
  shows: DetailsSchema,
  question: v.nullable(
    v.object({
      id: Text,
      options: v.pipe(v.array(Text), v.maxLength(MAX_OPTIONS)),
      tally: v.nullable(v.pipe(v.array(Count), v.maxLength(MAX_OPTIONS))),
    }),
  ),
});

/** A call of the teacher's client. Its times are by the teacher's clock. */
const CallSchema = v.object({
  at: v.nullable(Name),
  algorithm: v.picklist(ALGORITHM_IDS),
  kind: v.picklist(['write', 'read', 'local-read']),
  key: Key,
  value: v.nullable(Name),
  askedAt: Time,
  answer: v.nullable(v.object({ outcome: v.picklist(['ok', 'failed', 'unknown']), at: Time })),
});

const SceneSchema = v.object({
  type: v.literal('scene'),
  leader: v.nullable(Name),
  members: v.pipe(
    v.array(v.object({ id: Id, name: Name, kind: v.picklist(['voter', 'learner']), reachable: v.boolean() })),
    v.maxLength(MAX_MEMBERS),
  ),
  nodes: v.pipe(
    v.array(v.object({ name: Name, state: v.picklist([...NODE_STATES, 'gone', 'asleep']) })),
    v.maxLength(MAX_MEMBERS),
  ),
  rules: v.pipe(v.array(Rule), v.maxLength(256)),
  live: v.pipe(v.array(v.object({ memberId: Id, ...LiveNodeSchema })), v.maxLength(MAX_MEMBERS)),
  entries: v.pipe(v.array(BriefEntrySchema), v.maxLength(MAX_SCENE_ENTRIES)),
  calls: v.pipe(v.array(CallSchema), v.maxLength(MAX_SCENE_CALLS)),
  marks: v.optional(
    v.object({
      invariant: Name,
      detail: ViolationText,
      members: v.pipe(v.array(Name), v.maxLength(MAX_MEMBERS), v.readonly()),
      index: v.nullable(Count),
      term: v.nullable(Count),
    }),
  ),
  lesson: v.nullable(LessonSceneSchema),
}) satisfies v.GenericSchema<unknown, ClassScene>;

const ToFollowerSchema = v.variant('type', [
  SceneSchema,
  /**
   * Tells a follower to leave the class and join its group's cluster, or to create it if `isFirst` is set.
   *
   * This is a message, because a link that creates the cluster would do so on every visit.
   */
  v.object({
    type: v.literal('group'),
    secret: v.pipe(v.string(), v.regex(/^[\w-]{22}$/)),
    isFirst: v.boolean(),
  }),
]);
export type ToFollower = v.InferOutput<typeof ToFollowerSchema>;

const AnswerSchema = v.object({ type: v.literal('answer'), question: Text, option: Count });
export type ViewerAnswer = v.InferOutput<typeof AnswerSchema>;

export function parseToFollower(message: object): ToFollower | null {
  const parsed = v.safeParse(ToFollowerSchema, message);
  return parsed.success ? parsed.output : null;
}

export function parseAnswer(message: object): ViewerAnswer | null {
  const parsed = v.safeParse(AnswerSchema, message);
  return parsed.success ? parsed.output : null;
}

/** The prefix of a teacher's page id. A random id has it with a probability of one in sixteen million. */
const TEACHER = '-tr-';

/** How the pages of a class reach each other. */
export interface ClassNetwork {
  readonly config: Pick<PageConfig, 'iceServers' | 'signaling'>;
  readonly signalingUrl: string;
}

/** Connects a page to its class, without joining a cluster. Followers connect only to the teacher. */
export async function enterRoom(
  secret: string,
  role: 'teacher' | 'follower',
  { config, signalingUrl }: ClassNetwork,
  handlers: Pick<MeshHandlers, 'onChange' | 'onConnected' | 'onMessage'> & Partial<MeshHandlers>,
): Promise<Mesh> {
  const id = createId();
  // If refreshing the ICE servers fails, the previous ones stay in use.
  const servers = createIceServers(config, () => undefined);
  return new Mesh(
    browserMeshWeb(),
    {
      keys: await deriveKeys(secret, CLASS),
      page: role === 'teacher' ? `${TEACHER}${id.slice(TEACHER.length)}` : id,
      isWanted: (page) => page.startsWith(TEACHER) !== (role === 'teacher'),
      memberId: id,
      iceServers: servers.list,
      renewer: servers,
      signalingUrl,
      reconnectMs: config.signaling.reconnectMs,
    },
    WITHOUT_NODE,
    { onSignaling: () => handlers.onChange(), onRejected: () => undefined, ...handlers },
  );
}

import type { Mesh } from '../../../tab/index.ts';
import type { ClassScene } from '../../model/classroom.ts';
import { parseToFollower, enterRoom, type ToFollower, type ClassNetwork } from './messages.ts';
import { parseSigned, TeacherVerifier, type Signed } from './signature.ts';

/** `full`: the server accepts no more pages for this class. */
export type Trouble = 'full' | 'unreachable';

/** A page that follows a teacher. It is not a cluster member, and can change only its own answer. */
export class Follower {
  /** The teacher's current scene. Null until the first one arrives. */
  scene: ClassScene | null = null;
  /** The last answer, and its question. */
  answer: { readonly question: string; readonly option: number } | null = null;
  /** Why the class cannot be reached through the signaling server. */
  trouble: Trouble | null = null;
  #mesh: Mesh | null = null;
  /** The teacher's page id. Null until a correctly signed message arrives. */
  #teacher: string | null = null;
  #verifier: TeacherVerifier | null = null;

  private constructor(
    private readonly onChange: () => void,
    private readonly onGroup: (group: ToFollower & { type: 'group' }) => void,
  ) {}

  static async enter(
    secret: string,
    network: ClassNetwork,
    onChange: () => void,
    onGroup: (group: ToFollower & { type: 'group' }) => void,
  ): Promise<Follower> {
    const follower = new Follower(onChange, onGroup);
    follower.#mesh = await enterRoom(secret, 'follower', network, {
      onChange,
      onConnected: () => follower.#repeat(),
      onMessage: (page, message) => follower.#onMessage(page, message),
      onSignaling: (state) => {
        const isFull = state.state === 'lost' && state.refusal === 'full';
        follower.trouble = isFull ? 'full' : state.state === 'lost' ? 'unreachable' : null;
        onChange();
      },
    });
    follower.#verifier = new TeacherVerifier(secret, follower.#mesh.self);
    return follower;
  }

  get isConnected(): boolean {
    return this.#teacher !== null && this.#mesh?.connectedPages().includes(this.#teacher) === true;
  }

  choose(question: string, option: number): void {
    this.answer = { question, option };
    this.#repeat();
    this.onChange();
  }

  /** Resends the answer after reconnecting, because it may have been lost with the previous connection. */
  #repeat(): void {
    if (this.answer === null) return;
    for (const page of this.#mesh?.connectedPages() ?? [])
      this.#mesh?.send(page, { type: 'answer', ...this.answer });
  }

  #onMessage(page: string, message: object): boolean {
    const signed = parseSigned(message);
    if (signed === null) return false;
    void this.#take(page, signed);
    return true;
  }

  async #take(page: string, signed: Signed): Promise<void> {
    const message = (await this.#verifier?.open(signed)) ?? null;
    const parsed = message === null ? null : parseToFollower(message);
    if (parsed === null) return;
    this.#teacher = page;
    if (parsed.type === 'group') this.onGroup(parsed);
    else this.scene = parsed;
    this.onChange();
  }
}

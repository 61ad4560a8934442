import { type Mesh, createSecret } from '../../../tab/index.ts';
import type { ClassScene, ClassView, Classroom } from '../../model/classroom.ts';
import { parseAnswer, enterRoom, type ViewerAnswer, type ClassNetwork } from './messages.ts';
import { classFragment } from './link.ts';
import { TeacherKey, type Signed } from './signature.ts';

/** The minimum interval between scenes. The view changes ten times a second, which followers' phones do not need. */
const PAUSE_MS = 300;
const GROUP_SIZE = 3;

/**
 * The teacher's side of a class. It broadcasts this page's scene to the followers, and counts their answers.
 * Followers connect only to this page, so its connection limit, `MAX_PAGES`, is also the largest class.
 */
export class Teacher implements Classroom {
  #mesh: Mesh | null = null;
  #scene: ClassScene | null = null;
  /** The last scene sent, as a signed message (`#signed`) and as a string (`#sent`). */
  #signed: Signed | null = null;
  #sent = '';
  #timer: ReturnType<typeof setTimeout> | null = null;
  /** The last answer of each page. */
  readonly #answers = new Map<string, ViewerAnswer>();

  private constructor(
    private readonly key: TeacherKey,
    private readonly onChange: () => void,
    private readonly onClose: () => void,
  ) {}

  static async open(network: ClassNetwork, onChange: () => void, onClose: () => void): Promise<Teacher> {
    const teacher = new Teacher(await TeacherKey.create(), onChange, onClose);
    teacher.#mesh = await enterRoom(teacher.key.secret, 'teacher', network, {
      onChange,
      onConnected: (page) => {
        if (teacher.#signed !== null) teacher.#mesh?.send(page, teacher.#signed);
      },
      onMessage: (page, message) => teacher.#onMessage(page, message),
    });
    return teacher;
  }

  get view(): ClassView {
    const { origin, pathname, search } = location;
    return {
      link: `${origin}${pathname}${search}${classFragment(this.key.secret)}`,
      followers: this.#pages.length,
    };
  }

  get #pages(): readonly string[] {
    return this.#mesh?.connectedPages() ?? [];
  }

  tally(question: string, options: number): number[] {
    const counts = Array.from({ length: options }, () => 0);
    for (const answer of this.#answers.values())
      if (answer.question === question && answer.option < options)
        counts[answer.option] = (counts[answer.option] ?? 0) + 1;
    return counts;
  }

  show(scene: ClassScene): void {
    this.#scene = scene;
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      void this.#send();
    }, PAUSE_MS);
  }

  async #send(): Promise<void> {
    const text = JSON.stringify(this.#scene);
    if (this.#scene === null || text === this.#sent) return;
    this.#sent = text;
    const signed = await this.key.sign(this.#scene);
    this.#signed = signed;
    for (const page of this.#pages) this.#mesh?.send(page, signed);
  }

  formGroups(): number {
    const pages = this.#pages;
    const groups = Math.max(1, Math.floor(pages.length / GROUP_SIZE));
    const secrets = Array.from({ length: groups }, () => createSecret());
    for (const [at, page] of pages.entries()) {
      const group = Math.min(groups - 1, Math.floor(at / GROUP_SIZE));
      const secret = secrets[group] ?? '';
      const message = { type: 'group', secret, isFirst: at === group * GROUP_SIZE };
      void this.key.sign(message, page).then((signed) => this.#mesh?.send(page, signed));
    }
    return pages.length === 0 ? 0 : groups;
  }

  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#mesh?.close();
    this.onClose();
  }

  #onMessage(page: string, message: object): boolean {
    const answer = parseAnswer(message);
    if (answer === null) return false;
    this.#answers.set(page, answer);
    this.onChange();
    return true;
  }
}

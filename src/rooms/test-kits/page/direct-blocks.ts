import type { PageMesh, RoomPlatform } from '../../library/platform.ts';
import { NO_FAULTS, type DirectBlock, type FaultView, type Uplink } from '../contract/contract.ts';

/** Tells the meshes of one page, those of its stand-ins included, which direct paths the test has blocked. */
export class DirectBlocks {
  #view = NO_FAULTS;
  readonly #meshes = new Set<PageMesh>();

  constructor(
    private readonly uplink: Uplink,
    private readonly onHit: (block: string) => void,
  ) {}

  /** Returns a platform whose meshes obey the blocks. */
  wrap(platform: RoomPlatform): RoomPlatform {
    return { ...platform, openMesh: (...parts) => this.#add(platform.openMesh(...parts)) };
  }

  setView(view: FaultView): void {
    const former = this.#view;
    this.#view = view;
    // Notify the meshes only if the blocks have changed, because each notification makes them redial.
    if (responsesOf(view) !== responsesOf(former)) for (const mesh of this.#meshes) this.#tell(mesh);
  }

  #add(mesh: PageMesh): PageMesh {
    const close = mesh.close.bind(mesh);
    mesh.close = () => {
      this.#meshes.delete(mesh);
      close();
    };
    this.#meshes.add(mesh);
    if (this.#view.blocks.length > 0) this.#tell(mesh);
    void this.uplink.introduce(mesh.self);
    return mesh;
  }

  #tell(mesh: PageMesh): void {
    mesh.blockDirect((page) => this.#isBlocked(mesh.self, page));
  }

  /** Whether the direct path between two pages is blocked. A page whose tab is not yet known matches every block. */
  #isBlocked(self: string, page: string): boolean {
    const { blocks, pages } = this.#view;
    const own = pages[self];
    const theirs = pages[page];
    if (own !== undefined && own === theirs) return false;
    const found = blocks.filter((block) => joins(block, own, theirs) || joins(block, theirs, own));
    if (own !== undefined && theirs !== undefined) for (const { id } of found) this.onHit(id);
    return found.length > 0;
  }
}

function joins({ one, other }: DirectBlock, from: string | undefined, to: string | undefined): boolean {
  const has = (names: readonly string[] | null, name: string | undefined): boolean =>
    names === null || name === undefined || names.includes(name);
  return has(one, from) && has(other, to);
}

/** Returns a comparison key that is equal for views that block the same pages. */
function responsesOf({ blocks, pages }: FaultView): string {
  return blocks.length === 0 ? '' : JSON.stringify([blocks, pages]);
}

import type { LocalNetwork } from './local-network.ts';
import { Path } from '../../net/path.ts';

/** A path to another page of this browser. Both pages have accepted it, so it is open from the start. */
export class LocalPath extends Path {
  readonly kind = 'local';
  readonly channel = 'local';
  readonly bufferedBytes = 0;
  isOpen = true;

  constructor(
    readonly link: string,
    private readonly page: string,
    private readonly network: LocalNetwork,
  ) {
    super();
  }

  sendControl(text: string): boolean {
    if (this.isOpen) this.network.sendControl(this.page, this.link, text);
    return this.isOpen;
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.network.closeLink(this.page, this.link);
    this.onClose();
  }
}

import { LitElement, css, html } from 'lit';
import { customElement, query, state } from 'lit/decorators.js';
import { controls } from '../common/look/controls.ts';
import * as text from '../texts/invite.ts';

/** The interval between scans. A scan takes about 20 ms on a phone. */
const PERIOD_MS = 150;
/** The maximum side length of the scanned image, in pixels. Larger images are slower and detect no more codes. */
const MAX_SIDE = 960;

/** A QR code was found. */
export class ScannedEvent extends CustomEvent<string> {
  constructor(text: string) {
    super('tabraft-scanned', { detail: text });
  }
}

/** Decodes a QR code in the current video frame. Resolves with null if there is none. */
type Detect = (video: HTMLVideoElement) => Promise<string | null>;

/** Shows the camera's video and scans it for QR codes while the element is connected. */
@customElement('tabraft-code-scanner')
export class CodeScanner extends LitElement {
  @state() private problem: string | null = null;
  @query('video') private readonly video?: HTMLVideoElement;
  #stream: MediaStream | null = null;

  static override readonly styles = [
    controls,
    css`
      video {
        display: block;
        inline-size: 100%;
        max-block-size: 45dvh;
        border-radius: var(--radius-small);
        background: #000;
        object-fit: cover;
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    void this.#run();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#stop();
  }

  override render(): unknown {
    if (this.problem !== null) return html`<p role="alert" class="bad small">${this.problem}</p>`;
    return html`<video muted playsinline aria-label=${text.camera}></video>
      <p class="small soft" role="status">${text.point}</p>`;
  }

  async #run(): Promise<void> {
    this.problem = null;
    try {
      const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: 'environment' } });
      this.#stop();
      this.#stream = stream;
      await this.updateComplete;
      if (!this.isConnected || this.video === undefined) {
        this.#stop();
        return;
      }
      this.video.srcObject = stream;
      await this.video.play();
      await this.#search(this.video, stream, await createDetector());
    } catch (error) {
      this.#stop();
      if (this.isConnected) this.problem = problemOf(error);
    }
  }

  async #search(video: HTMLVideoElement, stream: MediaStream, detect: Detect): Promise<void> {
    while (stream === this.#stream) {
      const code = await detect(video);
      if (code !== null && stream === this.#stream) this.dispatchEvent(new ScannedEvent(code));
      await new Promise((resolve) => setTimeout(resolve, PERIOD_MS));
    }
  }

  #stop(): void {
    for (const track of this.#stream?.getTracks() ?? []) track.stop();
    this.#stream = null;
  }
}

/** Uses the browser's `BarcodeDetector` if it supports QR codes, and otherwise loads jsQR. */
async function createDetector(): Promise<Detect> {
  const { BarcodeDetector } = window;
  if (BarcodeDetector !== undefined && (await BarcodeDetector.getSupportedFormats()).includes('qr_code')) {
    const detector = new BarcodeDetector({ formats: ['qr_code'] });
    return async (video) => (await detector.detect(video))[0]?.rawValue ?? null;
  }
  const { default: jsQR } = await import('jsqr');
  const canvas = document.createElement('canvas');
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (context === null) throw new Error('canvas is unavailable');
  return (video) => {
    const scale = Math.min(1, MAX_SIDE / Math.max(video.videoWidth, video.videoHeight));
    canvas.width = Math.round(video.videoWidth * scale);
    canvas.height = Math.round(video.videoHeight * scale);
    context.drawImage(video, 0, 0, canvas.width, canvas.height);
    const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
    return Promise.resolve(jsQR(data, width, height, { inversionAttempts: 'dontInvert' })?.data ?? null);
  };
}

function problemOf(error: unknown): string {
  switch (error instanceof DOMException ? error.name : '') {
    case 'NotAllowedError':
      return text.notAllowed;
    case 'NotFoundError':
    case 'OverconstrainedError':
      return text.noCamera;
    case 'NotReadableError':
      return text.busy;
    default:
      return text.failed(String(error));
  }
}

/** The `BarcodeDetector` API, which TypeScript's types lack. Chromium has it on Android, ChromeOS and macOS. */
interface NativeDetector {
  detect(source: HTMLVideoElement): Promise<{ readonly rawValue: string }[]>;
}

declare global {
  interface Window {
    readonly BarcodeDetector?: {
      new (options: { readonly formats: readonly string[] }): NativeDetector;
      getSupportedFormats(): Promise<string[]>;
    };
  }
  interface HTMLElementEventMap {
    'tabraft-scanned': ScannedEvent;
  }
}

import type { CDPSession } from 'playwright';
import { digestsOf, type CodeFile, type ServedFile } from './deploys.ts';

/** The part of `Fetch.requestPaused` that is used here. */
interface PausedResponse {
  readonly requestId: string;
  readonly request: { readonly url: string };
  readonly frameId: string;
  readonly resourceType: string;
  readonly responseStatusCode?: number;
  readonly responseHeaders?: readonly { readonly name: string; readonly value: string }[];
}

/** The DevTools resource types that can contain code. Worker scripts have the type `Other`. */
const CODE_TYPES = ['Document', 'Script', 'Other'] as const;
const MAX_CODE_FILES = 500;

/**
 * Records digests of the HTML and the scripts that a page loads, and can request those files again. `tabraft keep`
 * compares the two to detect a new deploy of the app. It intercepts responses through the Chrome DevTools Protocol.
 */
export class PageCode {
  files: CodeFile[] = [];
  #frameId = '';

  constructor(
    private readonly session: CDPSession,
    private readonly origin: string,
    private readonly onError: (message: string) => void,
  ) {}

  /** Begins to intercept responses. Call it before the page navigates. */
  async start(): Promise<void> {
    const { session } = this;
    this.#frameId = (await session.send('Page.getFrameTree')).frameTree.frame.id;
    session.on('Fetch.requestPaused', (response) => {
      const resume = () => session.send('Fetch.continueRequest', { requestId: response.requestId });
      // Ignore errors, which occur if the page has closed or has cancelled the request.
      this.#record(response)
        .finally(resume)
        .catch(() => undefined);
    });
    const patterns = CODE_TYPES.map((resourceType) => ({ resourceType, requestStage: 'Response' as const }));
    await session.send('Fetch.enable', { patterns });
    // A cached script would hide a deploy.
    await session.send('Network.clearBrowserCache');
  }

  /**
   * Records a response if it is code of the main frame from the app's origin. A new document starts a new list. It also
   * reports each script with an error status, from any frame or origin.
   */
  async #record(response: PausedResponse): Promise<void> {
    const { requestId, request, frameId, resourceType, responseStatusCode: status = 0 } = response;
    const { url } = request;
    // Report a missing script here. It throws no error in the page, but may be why the app does not start.
    if (resourceType === 'Script' && status >= 400)
      this.onError(`The script ${new URL(url).pathname} returned status ${status}.`);
    if (status !== 200 || !url.startsWith(`${this.origin}/`) || frameId !== this.#frameId) return;
    const type = response.responseHeaders?.find(({ name }) => /^content-type$/i.test(name))?.value ?? '';
    if (resourceType === 'Other' && !type.includes('javascript')) return;
    const kind = resourceType === 'Document' ? 'document' : 'script';
    if (kind === 'document') this.files = [];
    // Capture the list now, so that a navigation during the `await` cannot put this file in the new document's list.
    const { files } = this;
    const { body, base64Encoded } = await this.session.send('Fetch.getResponseBody', { requestId });
    const text = new TextDecoder().decode(Buffer.from(body, base64Encoded ? 'base64' : 'utf8'));
    if (files.length < MAX_CODE_FILES && !files.some((file) => file.url === url))
      files.push({ url, kind, digests: digestsOf(kind, text) });
  }

  /**
   * Requests a file from within the page, so that the browser's proxy, certificates and cookies apply. The request runs
   * in an isolated world, where neither the app's Content-Security-Policy nor its changes of `fetch` apply.
   */
  async fetch(url: string, headers: Record<string, string>, timeoutMs: number): Promise<ServedFile> {
    const world = await this.session.send('Page.createIsolatedWorld', {
      frameId: this.#frameId,
      worldName: 'tabraft keep',
      contentSecurityPolicy: 'connect-src *',
    });
    const { result } = await this.session.send('Runtime.callFunctionOn', {
      executionContextId: world.executionContextId,
      functionDeclaration: fetchInPage.toString(),
      arguments: [url, headers, timeoutMs].map((value) => ({ value })),
      awaitPromise: true,
      returnByValue: true,
    });
    const served = result.value as ServedFile | string;
    if (typeof served === 'string') throw new Error(served);
    return served;
  }
}

/** Runs in the page, which gets its source text. Returns the file, or the message of an error. */
async function fetchInPage(
  url: string,
  headers: Record<string, string>,
  timeoutMs: number,
): Promise<ServedFile | string> {
  try {
    const response = await fetch(url, { headers, cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) });
    return { status: response.status, etag: response.headers.get('etag'), text: await response.text() };
  } catch (error) {
    return (error as Error).message;
  }
}

import type { ClusterError, LiveView } from 'tabraft';

export interface Field {
  room: { live(options: { key: string }): LiveView<unknown> }; // a member or a guest
  key: string;
  save: (text: string) => Promise<unknown>; // such as (text) => room.put(key, text)
  onError: (error: Error) => void;
}

function mayRetry(error: unknown) {
  const { code = '', outcome } = Object(error) as Partial<ClusterError>;
  return outcome !== undefined && !['invalid', 'forbidden', 'outdated', 'closed'].includes(code);
}

/** Binds an element to a key, and keeps the user's text until it is saved. Returns a function that ends the binding. */
export function bindField(
  input: HTMLInputElement | HTMLTextAreaElement,
  { room, key, save, onError }: Field,
) {
  const view = room.live({ key });
  const binding = new AbortController();
  const { signal } = binding;
  let draft: string | null = null; // the newest text, until it is saved
  let isSaving = false;
  let isComposing = false;

  function showStored() {
    if (draft !== null || isComposing || signal.aborted) return;
    const text = String(view.getSnapshot().entries[0]?.value ?? '');
    if (input.value !== text) input.value = text;
  }

  async function saveTyped() {
    draft = input.value;
    if (isSaving) return;
    isSaving = true;
    while (draft !== null) {
      const text: string = draft;
      try {
        await save(text);
        if (draft === text) draft = null;
      } catch (error) {
        onError(error as Error);
        if (mayRetry(error)) await new Promise((resolve) => setTimeout(resolve, 3000));
        else if (draft === text) break; // the text stays in the field
      }
    }
    isSaving = false;
    if (!input.matches(':focus')) showStored(); // a schema may have trimmed the text
  }

  input.addEventListener('input', saveTyped, { signal });
  input.addEventListener('compositionstart', () => (isComposing = true), { signal });
  input.addEventListener('compositionend', () => (isComposing = false), { signal });
  input.addEventListener('compositionend', saveTyped, { signal });
  input.addEventListener('blur', showStored, { signal });
  let wasLoaded = false;
  view.subscribe(({ loaded }) => {
    if (wasLoaded && !loaded) draft = null; // the user has signed out
    wasLoaded = loaded;
    showStored();
  });
  return () => {
    binding.abort();
    view.close();
  };
}

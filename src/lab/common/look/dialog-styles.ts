import { css } from 'lit';

/** Styles shared by all dialogs. */
export const dialogFrame = css`
  dialog {
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
    color: var(--ink);
  }
  dialog::backdrop {
    background: rgb(0 0 0 / 45%);
  }
`;

/** A large dialog: a heading and a button in its header, and content below. */
export const largeDialog = css`
  ${dialogFrame}
  dialog {
    inline-size: min(34rem, calc(100vw - 1rem));
    max-block-size: calc(100dvh - 1rem);
    padding: var(--gap-4);
  }
  .content {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-3);
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--gap-4);
  }
`;

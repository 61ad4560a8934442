import { generate } from 'lean-qr';
import { toSvgDataURL } from 'lean-qr/extras/svg';
import { useState, type FocusEvent } from 'react';
import type { Invitation } from 'tabraft';
import { auction } from './auction.ts';
import { RIGHTS } from './rules.ts';
import { useTask } from './use-task.ts';

interface GuestLinkProps {
  label: keyof typeof RIGHTS;
  invitations: readonly Invitation[];
}

/** The link for one kind of guest, with its QR code. */
export function GuestLink({ label, invitations }: GuestLinkProps) {
  const room = auction.useCluster();
  const link = invitations.findLast((invitation) => invitation.label === label)?.link;

  const replace = useTask(async () => {
    if (link !== undefined) {
      if (!confirm('Replace this link? Everyone who uses it will be disconnected.')) return;
      await room.revoke(link);
    }
    // With a name, two hosts who click at once get the same link.
    await room.invite({ ...RIGHTS[label], name: label, label });
  });

  return (
    <section className="invitation" aria-label={label}>
      <h2>{label}</h2>
      {link && <img alt="QR code" src={qrCodeOf(link)} />}
      {link && <CopyableLink key={link} label={label} fragment={link} />}
      <form action={replace.submit}>
        <button aria-disabled={replace.isBusy}>{link ? 'Replace the link' : 'Create a link'}</button>
        {link && <small>Guests will need the new link.</small>}
      </form>
      {replace.error && <p role="alert">{replace.error.message}</p>}
    </section>
  );
}

export function CopyableLink({ label, fragment }: { label: string; fragment: string }) {
  const url = urlOf(fragment);
  const [isCopied, setCopied] = useState(false);

  async function copy() {
    await navigator.clipboard.writeText(url);
    setCopied(true);
  }

  return (
    <p className="link">
      <input aria-label={`${label} link`} readOnly value={url} onFocus={selectAll} />
      <button onClick={() => void copy()} onBlur={() => setCopied(false)}>
        {isCopied ? 'Copied' : 'Copy'}
      </button>
    </p>
  );
}

/** The library gives only the fragment of a link, which follows this page's address. */
function urlOf(fragment: string): string {
  return new URL(fragment, location.href).href;
}

function qrCodeOf(fragment: string): string {
  return toSvgDataURL(generate(urlOf(fragment)), { off: 'white' });
}

function selectAll(event: FocusEvent<HTMLInputElement>) {
  event.target.select();
}

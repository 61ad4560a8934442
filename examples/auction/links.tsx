import { generate } from 'lean-qr';
import { toSvgDataURL } from 'lean-qr/extras/svg';
import { useActionState, useState } from 'react';
import type { Invitation } from 'tabraft';
import { auction, RIGHTS } from './auction.ts';

const urlOf = (fragment: string) => new URL(fragment, location.href).href;

export function GuestLink({ label, all }: { label: keyof typeof RIGHTS; all: Invitation[] }) {
  const room = auction.useCluster();
  const link = all.findLast((each) => each.label === label)?.link;
  const replace = async () => {
    for (const each of await room.invitations()) if (each.label === label) await room.revoke(each.id);
    await room.invite({ ...RIGHTS[label], label });
  };
  const [error, submit, isBusy] = useActionState(() => replace().then(() => '', String), '');
  return (
    <section className="invitation" aria-label={label}>
      <h2>{label}</h2>
      {link && <img alt="QR code" src={toSvgDataURL(generate(urlOf(link)), { off: 'white' })} />}
      {link && <Link key={link} label={label} fragment={link} />}
      <form action={submit}>
        <button aria-disabled={isBusy}>{link ? 'Replace the link' : 'Create a link'}</button>
        {link && <small>Its guests will need the new one.</small>}
      </form>
      {error && <p role="alert">{error}</p>}
    </section>
  );
}

export function Link({ label, fragment }: { label: string; fragment: string }) {
  const url = urlOf(fragment);
  const [isCopied, setCopied] = useState(false);
  const copy = () => void navigator.clipboard.writeText(url).then(() => setCopied(true));
  return (
    <p className="link">
      <input aria-label={`${label} link`} readOnly value={url} onFocus={({ target }) => target.select()} />
      <button onClick={copy} onBlur={() => setCopied(false)} children={isCopied ? 'Copied' : 'Copy'} />
    </p>
  );
}

import { openCluster, takeLink } from 'tabraft';

/** Opens the shop's room. Its main device is the keeper, and downloads a backup every hour. `show` displays a problem. */
export async function openShop(show) {
  const isMain = localStorage.getItem('role') === 'main';
  const room = await openCluster({
    app: 'shop',
    signaling: '/signaling',
    invitation: takeLink(),
    keeper: isMain,
    create: isMain, // staff devices need the member link once
  });

  async function saveBackup() {
    try {
      const backup = await room.export({ invitations: true, timeoutMs: 60_000 });
      const download = document.createElement('a');
      download.href = URL.createObjectURL(backup);
      download.download = `shop-${Date.now()}.ndjson`;
      download.click();
      setTimeout(() => URL.revokeObjectURL(download.href), 60_000);
    } catch (error) {
      show(`The backup failed: ${error.message}`);
    }
  }

  if (isMain) {
    saveBackup();
    setInterval(saveBackup, 60 * 60_000);
  }
  return room;
}

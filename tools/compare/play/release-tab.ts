import type * as Parts from './release.ts';

export type Release = typeof Parts;

/** Opens a tab in the simulator of `host`, whose page, mesh and worker run the library of `release`. */
export function openReleaseTab(
  host: Release,
  release: Release,
  network: Parts.TabNetwork,
  browser: Parts.SimBrowser,
): Parts.SimTab {
  if (release === host) return network.openTab(browser);

  class ReleaseTab extends host.SimTab {
    override get guestNetwork(): Parts.SimTab['guestNetwork'] {
      return release.guestNetworkOf(network.links.webOf(this.page, browser));
    }

    override openCluster(options: unknown): Promise<never> {
      return this.inPage(() => release.openCluster(options as never) as Promise<never>);
    }

    override openGuest(options: unknown): Promise<never> {
      return this.inPage(() => release.openGuest(options as never) as Promise<never>);
    }

    protected override createMesh(...parts: ConstructorParameters<Release['Mesh']>): Parts.Mesh {
      return new release.Mesh(...parts);
    }

    protected override kindOf(): Release['APP_NODE'] {
      return release.APP_NODE;
    }

    protected override serve(...parts: Parameters<Release['createRoomWorker']>) {
      return release.createRoomWorker(parts[0], parts[1]);
    }
  }
  return new ReleaseTab(network, browser);
}

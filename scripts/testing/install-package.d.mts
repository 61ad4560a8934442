export interface InstalledPackage {
  tarball: string;
  /** The folder in which `npm install` ran. */
  fromTarball: string;
}
export interface AllInstallations extends InstalledPackage {
  fromGit: string;
  /** The tutorial's project after its `npm install`. */
  tutorial: string;
  /** Has Vite 6 and 7, and React 18. */
  olderTools: string;
}
export declare function installPackage(): Promise<InstalledPackage>;
export declare function installAll(): Promise<AllInstallations>;

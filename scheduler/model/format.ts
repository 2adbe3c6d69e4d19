/**
 * The newest format of commands, records and orders that this program understands. A release raises it by one if it
 * has a change that older daemons would miss or apply differently. Until `supports` says yes, everything
 * works as before the change.
 */
export const FORMAT = 8;

/** The format that each feature came with. Old log entries are applied by these numbers, so they never change. */
const FEATURES = {
  autoscaling: 2,
  gpuAlternatives: 2,
  gracePeriod: 2,
  joinTerms: 2,
  keptResults: 2,
  notifications: 2,
  partProgress: 2,
  queueOrder: 2,
  removal: 2,
  skippedJobs: 2,
  slotShares: 2,
  uploads: 2,
  usage: 2,
  users: 2,
  volumes: 2,
  attemptFormat: 3,
  backups: 3,
  batchScripts: 3,
  caRotation: 3,
  directStart: 3,
  environments: 3,
  evacuation: 3,
  gpuTime: 3,
  hangs: 3,
  jobChanges: 3,
  machineNames: 3,
  maps: 3,
  peerFailures: 3,
  pipelines: 3,
  poolSettings: 3,
  probation: 3,
  rdmaHistory: 3,
  resume: 3,
  sweepRules: 3,
  timeLimitRequeue: 3,
  trees: 3,
  userIsolation: 3,
  addressChanges: 4,
  artifacts: 4,
  availabilitySets: 4,
  failingNodes: 4,
  frameworks: 4,
  goodput: 4,
  gpuNumbers: 4,
  heldSubmit: 4,
  linkedEnvironments: 4,
  literalValues: 4,
  metricPatterns: 4,
  nodeNames: 4,
  pause: 4,
  scratch: 4,
  snapshots: 4,
  spotMinority: 4,
  standby: 4,
  sweepData: 4,
  sweepSecrets: 4,
  blake3: 5,
  buckets: 5,
  checkpointParts: 5,
  clockJumps: 5,
  deletionGate: 5,
  omitsDirectory: 5,
  ownJobsOnly: 5,
  personalTokens: 5,
  poolChoices: 5,
  poolRules: 5,
  savedBytes: 5,
  sharedFolder: 5,
  choiceFaults: 6,
  clockCorrections: 6,
  codeTrees: 6,
  exportRepair: 6,
  folderWarnings: 6,
  forcedSince: 6,
  gateAtCommit: 6,
  imageDigests: 6,
  jobSummaries: 6,
  lostTogether: 6,
  machinePlatform: 6,
  ncclLinkLocal: 6,
  powerOff: 6,
  preparationLimits: 6,
  principals: 6,
  projectData: 6,
  s3Settings: 6,
  strays: 6,
  sweepDependencies: 6,
  syncedResults: 6,
  volumeVariables: 6,
  blame: 7,
  cachedUploads: 7,
  checkpointReports: 7,
  earlyRelease: 7,
  engineOutages: 7,
  fairPreemption: 7,
  finalSaves: 7,
  forcedExports: 7,
  idleTimes: 7,
  localImages: 7,
  missingTools: 7,
  declaredSaves: 8,
  jobWarnings: 8,
  newestSaves: 8,
  noRequeue: 8,
  resumeTests: 8,
  unreadableResults: 8,
} as const;

export type Feature = keyof typeof FEATURES;

interface Versioned {
  readonly format?: number | undefined;
}

/** Whether all nodes understand the feature: now, given a view of the state, or when an attempt was placed. */
export function supports(
  subject: Versioned | { readonly mesh: Versioned | null },
  feature: Feature,
): boolean {
  return (("mesh" in subject ? subject.mesh : subject)?.format ?? 0) >= FEATURES[feature];
}

/** Tells an operator that the daemon is older than the format of its mesh. */
export const WHY_OUTDATED =
  "this gpumesh is too old for the mesh: upgrade gpumesh on this machine, then start its daemon again";

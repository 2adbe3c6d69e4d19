import { FORMAT } from "../../../model/format.ts";
import { DEFAULT_POOL } from "../../../model/ids.ts";
import { USER_ROLES } from "../../../model/users/user.ts";
import { NODES, pickFrom, someContent, USERS, type Generators } from "./draw.fixture.ts";

const authority = { certificatePem: "", privateKeyPem: "another key" };
const TOKEN = { id: "other", secretHash: "hash", expiresAt: Number.MAX_SAFE_INTEGER };
const SCHEDULE = { folder: "/backups", everyMs: 3_600_000, keep: 2, key: { salt: "salt", publicKey: "key" } };
const WISH = { on: ["job.failed"], way: "webhook", sealed: "old", shown: "hook" } as const;
const RESOURCE = { key: "/workspace", id: "/workspace", uid: "1", body: "{}" };

/** The settings, users and keys of the mesh. */
export const MESH_GENERATORS = {
  initialiseMesh: {
    make: () => ({ meshId: "other", authority, founder: pickFrom(NODES, 0), format: FORMAT }),
  },
  configureMesh: {
    make: ({ requestId, a, b, c }) => ({
      requestId,
      voterReplaceAfterMs: null,
      votersMax: pickFrom([null, 3, 5] as const, a),
      userIsolation: a % 2 === 0,
      nodeTimeoutMs: b % 2 === 0 ? null : b * 100,
      ownJobsOnly: c % 2 === 0,
    }),
  },
  recoverMesh: { make: ({ a }) => ({ survivor: pickFrom(NODES, 0), leftBehind: [2 + (a % 4)] }) },
  noteClockJump: {
    weight: 2,
    make: ({ cluster, a, b }) => {
      const byMs = pickFrom([60_000, -60_000, 86_400_000, -86_400_000], a);
      cluster.skip(byMs);
      return { at: cluster.now, byMs, ...(b % 4 === 0 && { afterBoot: true }) };
    },
  },
  setBackupSchedule: {
    make: ({ requestId, a }) => ({ requestId, schedule: a % 4 === 3 ? null : SCHEDULE }),
  },
  noteBackup: {
    make: ({ a }) => ({ node: "dev1", salt: SCHEDULE.key.salt, failure: a % 2 === 0 ? null : "disk full" }),
  },
  setQuota: {
    weight: 4,
    make: ({ requestId, a, b, d }) => {
      const limit = (pick: number): number | null => (pick % 3 === 0 ? null : pick % 7);
      const holder = d % 3 === 0 ? { workspace: "", user: "alice" } : { workspace: "default" };
      return { requestId, quota: { ...holder, pool: DEFAULT_POOL, gpus: limit(a), jobs: limit(b) } };
    },
  },
  setPool: {
    weight: 4,
    make: ({ requestId, a, b, c }) => {
      const task = { commandLine: `make ready ${b % 2}`, environment: [], timeoutSeconds: 60 };
      const order = pickFrom(["need", "arrival"] as const, c);
      return { requestId, pool: DEFAULT_POOL, setupTask: a % 3 === 0 ? task : null, healthChecks: [], order };
    },
  },
  setSecret: {
    make: ({ requestId, by, a }) => ({ requestId, by, name: "team", sealed: a % 4 === 3 ? null : "old" }),
  },
  setDataSet: {
    make: ({ requestId, by, a }) => ({
      requestId,
      by,
      name: "images",
      content: a % 4 === 3 ? null : { ...someContent(a), files: 1 },
    }),
  },
  setFileServer: {
    make: ({ requestId, by, a, b }) => ({
      requestId,
      by,
      name: "files",
      place: a % 4 === 3 ? null : { node: pickFrom(NODES, b), path: "/data" },
    }),
  },
  setSubscription: {
    make: ({ requestId, by, a }) => ({ requestId, by, name: "hook", wish: a % 4 === 3 ? null : WISH }),
  },
  noteTold: {
    make: ({ state, a }) => ({
      name: "hook",
      result: a % 2 === 0 ? { told: `${state.version}` } : { failure: "no answer" },
    }),
  },
  putResource: { make: ({ requestId }) => ({ requestId, resource: RESOURCE }) },
  deleteResource: { make: ({ requestId }) => ({ requestId, key: RESOURCE.key }) },
  addJoinToken: { make: () => TOKEN },
  revokeJoinToken: { make: ({ by }) => ({ by, id: TOKEN.id }) },
  setPerson: {
    weight: 2,
    make: ({ requestId, by, a, b }) => ({
      requestId,
      by,
      name: pickFrom(USERS, a),
      role: pickFrom(USER_ROLES, b),
      token: { ...TOKEN, id: `login-${a % 2}` },
    }),
  },
  removePerson: { make: ({ requestId, by, a }) => ({ requestId, by, name: pickFrom(USERS, a) }) },
  logIn: {
    make: ({ requestId, a }) => ({ requestId, tokenId: `login-${a % 2}`, secretHash: TOKEN.secretHash }),
  },
  createApiToken: {
    make: ({ at, requestId, by, a }) => ({
      requestId,
      token: { ...TOKEN, by, name: "script", role: pickFrom(USER_ROLES, a), linkUntil: at + 300_000 },
    }),
  },
  openLink: { make: () => ({ id: TOKEN.id, secretHash: "opened" }) },
  revokeApiToken: { make: ({ requestId }) => ({ requestId, name: "script" }) },
  beginCaRotation: {
    weight: 2,
    make: ({ state }) => ({ number: (state.mesh?.rotation?.number ?? 0) + 1, authority }),
  },
  noteCertified: {
    make: ({ state, a }) => ({
      number: state.mesh?.rotation?.number ?? 0,
      stage: state.mesh?.rotation?.stage.kind ?? "rotating",
      holders: [{ digest: `key-${a % 4}`, node: 1 + (a % 4) }],
    }),
  },
  resealSecrets: {
    weight: 4,
    make: () => ({
      values: [
        ["old", "new"],
        ["new", "newer"],
      ],
    }),
  },
  retireCa: {
    make: ({ state, by, wrong }) => ({ by, number: state.mesh?.rotation?.number ?? 0, force: !wrong }),
  },
} satisfies Partial<Generators>;

// What the dashboard's server and the API server send. The C# records of the same names say what the fields mean.

type Health = 'Good' | 'Busy' | 'Bad' | 'Idle';

interface Verdict {
  health: Health;
  status: string;
  why?: string | undefined;
  since?: string | undefined;
  overdueAt?: string;
}

interface ObjectName {
  kind: string;
  namespace: string;
  name: string;
}

interface ObjectRow extends ObjectName {
  id: string;
  state: Verdict;
  created?: string;
  owner?: string;
  containers?: { name: string; image: string }[];
  labels?: Record<string, string>;
  replicas?: RolloutCounts;
  pod?: { node: string; restarts: number; container: string; sources: string[]; hasCrashed: boolean; claims: string[] };
  node?: { address: string; version: string; cpu: number; memory: number; pods: number };
  service?: { selector: Record<string, string>; hasPorts: boolean };
  slice?: { isReady: boolean; hasPorts: boolean };
  claim?: { className: string; volume: string; hasNode: boolean };
}

interface RolloutCounts {
  desired: number;
  ready: number;
  updated: number;
  total: number;
}

interface ClusterSummary {
  server: string;
  namespace: string;
  version: string;
  error?: string;
  kinds: Record<string, string>;
  history: number;
}

interface ViewMessage {
  cluster: ClusterSummary;
  hasMore: boolean;
  rows: Record<string, ObjectRow | null>;
}

interface ChangedField {
  path: string;
  before?: string;
  after?: string;
}

interface ChangeEntry extends ObjectName {
  time: string;
  revision: number;
  action: 'created' | 'updated' | 'deleting' | 'deleted';
  resource: string;
  user: string;
  manager: string;
  subresource: string;
  isController: boolean;
  fields: ChangedField[];
  diff: string[];
  restoreAt?: string;
  omitted?: string;
}

interface ChangeList {
  items: ChangeEntry[];
  continue?: string;
  completeSince: string;
  note?: string;
}

interface StoreReport {
  members: { name: string; error: string | null; isLearner: boolean }[];
  isExternal: boolean;
  leader: string | null;
  alarms: string[];
  usedBytes: number;
  quotaBytes: number;
}

interface ClusterStatus {
  findings: { severity: 'ok' | 'warning' | 'fault'; topic: string; text: string; advice: string }[];
}

interface NodeMetricsList {
  items: { metadata: { name: string }; usage: { cpu: string; memory: string } }[] | null;
}

/** Something that is wrong, with all objects that it is wrong with. */
interface Problem {
  key: string;
  title: string;
  place: string;
  link: string;
  state: Verdict;
  /** How far it reaches: "3 pods". */
  extent: string;
  /** A pod whose log may say why. */
  crashed?: ObjectRow | undefined;
}

type Child = import('preact').ComponentChildren;

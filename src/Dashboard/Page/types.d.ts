// What the dashboard's server and the API server send. The C# records of the same names say what the fields mean.

type Health = 'Good' | 'Busy' | 'Bad' | 'Idle' | 'Warning' | 'Unknown';

interface Verdict {
  health: Health;
  status: string;
  why?: string | undefined;
  since?: string | undefined;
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
  isWorkload: boolean;
  problems?: Problem[];
  crashed?: string;
  replicas?: RolloutCounts;
  pod?: { node: string; restarts: number; container: string; sources: string[]; hasCrashed: boolean; claims: string[] };
  node?: { address: string; version: string; cpu: number; memory: number; pods: number };
  service?: { selector: Record<string, string>; hasPorts: boolean };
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
  headline: Verdict;
  isLive: boolean;
  hasLoaded: boolean;
  notice?: string;
  kinds: Record<string, string>;
  problems: Problem[];
  unchecked: string[];
  store: Problem[];
  nodes?: string;
  namespaces: string[];
  history: number;
  hasHistory: boolean;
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

interface Suspicion {
  changes: ChangeEntry[];
  restart?: ChangeEntry;
}

interface UndoAdvice {
  text: string;
  command?: string;
}

interface NodeMetricsList {
  items: { metadata: { name: string }; usage: { cpu: string; memory: string } }[] | null;
}

interface Problem {
  title: string;
  state: Verdict;
  rank: number;
  subject?: string;
  view: string;
  pods: number;
  crashed?: string;
  commands: string[];
}

type Child = import('preact').ComponentChildren;

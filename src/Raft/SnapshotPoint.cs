using Keelson.Raft.Log;
using Keelson.Raft.Membership;

namespace Keelson.Raft;

/// <summary>The position of a state from another member: its last entry, and the configuration as of then.</summary>
internal sealed record SnapshotPoint(EntryId Last, Configuration Configuration);

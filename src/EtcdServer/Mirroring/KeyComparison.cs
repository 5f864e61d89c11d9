using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>One key at both sides of a mirror.</summary>
/// <param name="Change">What makes the target equal to the source; null if it is.</param>
/// <param name="Wanted">The source's value, if it has one.</param>
/// <param name="Old">The target's value, if it has one.</param>
internal readonly record struct KeyComparison(TxnOperation? Change, StoredValue? Wanted, StoredValue? Old);

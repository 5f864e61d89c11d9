namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>The time at which a request is handled.</summary>
/// <param name="ClusterMilliseconds">Cluster time, by which nodes expire.</param>
/// <param name="Nanoseconds">Since 1970.</param>
internal readonly record struct V2Time(long ClusterMilliseconds, long Nanoseconds);

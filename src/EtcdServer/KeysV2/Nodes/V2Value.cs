namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>Where a value is stored. An empty one is not stored.</summary>
/// <param name="Id">The index of the write that brought it; 0 for an empty one.</param>
internal readonly record struct V2Value(long Id, long Bytes);

namespace Keelson.Cluster;

/// <summary>A member of a cluster, as the one that was asked sees it.</summary>
/// <param name="Name">Empty until the member has started.</param>
/// <param name="Address">Where the others reach it.</param>
/// <param name="IsLeader">Whether it is the Raft leader.</param>
/// <param name="IsConnected">Whether the member that was asked reaches it.</param>
public sealed record StoreMember(string Name, Uri Address, bool IsLeader, bool IsConnected);

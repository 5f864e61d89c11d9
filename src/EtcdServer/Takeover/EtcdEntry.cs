namespace Keelson.EtcdServer.Takeover;

/// <summary>An entry of etcd's log (raftpb.Entry).</summary>
/// <param name="Position">Its term and index.</param>
/// <param name="ChangesMembers">Whether the data is a raftpb.ConfChange; otherwise it is a request, or empty.</param>
internal sealed record EtcdEntry(EtcdPosition Position, bool ChangesMembers, byte[] Data);

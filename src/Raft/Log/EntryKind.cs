namespace Keelson.Raft.Log;

/// <summary>What an entry contains; the values are on disk.</summary>
public enum EntryKind
{
    /// <summary>A batch of requests. A new leader begins its term with an empty one.</summary>
    Normal = 0,

    /// <summary>A configuration of the cluster (<see cref="Membership.ConfigurationCodec"/>).</summary>
    Configuration = 1,
}

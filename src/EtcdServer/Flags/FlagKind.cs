namespace Keelson.EtcdServer.Flags;

/// <summary>What a flag's text must be; the rules are those of Go's flag package.</summary>
internal enum FlagKind
{
    Text,
    Boolean,
    Signed,
    Unsigned,
    Real,
    Duration,

    /// <summary>A duration in a flag that etcd lacks, which is read as in all our settings.</summary>
    OwnDuration,

    /// <summary>Text that names a file or directory.</summary>
    Path,

    /// <summary>Comma-separated words.</summary>
    List,

    /// <summary>Comma-separated URLs with a host and a port.</summary>
    Urls,
}

namespace Keelson.EtcdServer.Flags;

/// <summary>Whether one of etcd's flags has an effect, is ignored or is rejected.</summary>
internal enum FlagSupport
{
    Served,

    /// <summary>Accepted and reported: a single node behaves the same without it.</summary>
    WithoutEffect,

    /// <summary>Refused, because ignoring it would give the user less safety or function than requested.</summary>
    Refused,
}

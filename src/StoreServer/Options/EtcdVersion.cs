namespace Keelson.StoreServer.Options;

/// <summary>
/// The level of etcd's API that is claimed. Clients switch on it: kube-apiserver asks for watch progress from 3.5.13
/// on, and Patroni parses the dotted parts as integers.
/// </summary>
internal static class EtcdVersion
{
    public const string Server = "3.6.14";

    /// <summary>
    /// The cluster version when all members run this version: etcd keeps only major and minor. Members that publish no
    /// version are older, and have this one too.
    /// </summary>
    public const string Cluster = "3.6.0";

    /// <summary>The oldest etcd whose files this program can write.</summary>
    public const string OldestFormat = "3.5.0";

    /// <summary>StatusResponse.storageVersion and /version's storage.</summary>
    public const string Storage = "3.6.0";
}

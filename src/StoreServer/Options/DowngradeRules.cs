using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Options;

/// <summary>
/// Which downgrade a cluster may begin (etcd 3.6, etcdserver/version/manager.go and v3_server.go: downgradeValidate).
/// </summary>
internal static class DowngradeRules
{
    /// <param name="target">As the client writes it: 3.5 or 3.5.0.</param>
    /// <param name="clusterVersion">What the cluster agrees on.</param>
    /// <param name="oldestFormat">The oldest version whose files this program can write.</param>
    public static RpcStatus Validate(string target, string clusterVersion, string oldestFormat)
    {
        if (Read(target) is not { } wanted)
        {
            return EtcdErrors.DowngradeVersionMalformed;
        }

        // One minor version at a time, and only to one that can read what is left behind.
        Version current = Read(clusterVersion)!;
        bool isNext = wanted.Major == current.Major && wanted.Minor == current.Minor - 1;
        return isNext && wanted >= Read(oldestFormat) ? RpcStatus.OK : EtcdErrors.DowngradeVersionInvalid;
    }

    /// <summary>Major and minor; null if the text is not a semantic version. The patch number may be missing.</summary>
    internal static Version? Read(string text)
    {
        string[] parts = text.Split('-', '+')[0].Split('.');
        bool isVersion = parts.Length is 2 or 3 && parts.All(static part => part.Length > 0
            && part.All(char.IsAsciiDigit) && (part == "0" || part[0] != '0'));
        return isVersion && Version.TryParse(string.Join('.', parts), out Version? version)
            ? new Version(version.Major, version.Minor)
            : null;
    }
}

using System.Net;
using Keelson.Base.Codec;

namespace Keelson.EtcdServer.Discovery;

/// <summary>
/// Converts SRV records to the text of --initial-cluster. Records carry no member names: the one with this member's
/// address gets its name, and the others are numbered (etcd 3.6, client/pkg/srv/srv.go: GetCluster).
/// </summary>
internal static class SrvCluster
{
    /// <param name="own">This member's advertised peer URLs: scheme, addresses and port.</param>
    /// <param name="targets">What the records say.</param>
    /// <exception cref="IOException">
    /// No record matches this member, or the matching one has the wrong scheme.
    /// </exception>
    public static string Describe(string name, IReadOnlyList<SrvTarget> own, IReadOnlyList<SrvTarget> targets)
    {
        int others = 0;
        var members = new List<string>();
        foreach (SrvTarget target in targets)
        {
            SrvTarget? self = own.FirstOrDefault(candidate => IsSame(candidate, target));
            if (self is not null && self.Scheme != target.Scheme)
            {
                throw new IOException(
                    $"bootstrap at {UrlOf(target)} from DNS has scheme mismatch with expected peer {UrlOf(self)}");
            }

            members.Add($"{(self is null ? Number(others++) : name)}={UrlOf(target)}");
        }

        return members.Exists(member => member.StartsWith(name + "=", StringComparison.Ordinal))
            ? string.Join(',', members)
            : throw new IOException($"cannot find local etcd member \"{name}\" in SRV records");
    }

    private static string Number(int others) => others.ToString(CultureInfo.InvariantCulture);

    private static bool IsSame(SrvTarget one, SrvTarget other) =>
        one.Port == other.Port && one.Addresses.Intersect(other.Addresses).Any();

    private static string UrlOf(SrvTarget target)
    {
        string host = IPText.TryParse(target.Host, out IPAddress? address) && address.GetAddressBytes().Length > 4
            ? $"[{target.Host}]"
            : target.Host;
        return string.Create(CultureInfo.InvariantCulture, $"{target.Scheme}://{host}:{target.Port}");
    }
}

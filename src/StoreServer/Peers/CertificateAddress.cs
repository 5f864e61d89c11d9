using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Net;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// Checks that a certificate names the address that its owner connects from, directly or by a host name that resolves
/// to it (etcd 3.5, client/pkg/transport/listener_tls.go: checkCertSAN).
/// </summary>
internal static class CertificateAddress
{
    /// <summary>
    /// Why the address does not match; null if it does, or if the certificate names no host or address.
    /// </summary>
    public static async Task<string?> FindErrorAsync(
        X509Certificate2 certificate, IPAddress remote, NameRecords records, CancellationToken cancellationToken)
    {
        // A certificate cannot name the zone of a link-local address.
        var address = new IPAddress(remote.Unmapped().GetAddressBytes());
        X509SubjectAlternativeNameExtension? extension =
            certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        string[] hosts = [.. extension?.EnumerateDnsNames() ?? []];
        IPAddress[] addresses = [.. extension?.EnumerateIPAddresses().Select(HostAddresses.Unmapped) ?? []];
        if ((hosts.Length == 0 && addresses.Length == 0) || addresses.Contains(address)
            || (hosts.Length > 0 && await IsAnyAsync(hosts, address, records, cancellationToken)))
        {
            return null;
        }

        string names = string.Join<object>(", ", [.. addresses, .. hosts]);
        return $"certificate of {certificate.Subject} is valid for {names}, not {address}";
    }

    /// <summary>The lookups run side by side, since a slow one would use up the time for the handshake.</summary>
    private static async Task<bool> IsAnyAsync(
        string[] hosts, IPAddress address, NameRecords records, CancellationToken cancellationToken)
    {
        using var decided = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        async Task<bool> HasNameAsync(Task<string[]> names) =>
            (await names).Any(name => hosts.Any(host => Covers(host, name.TrimEnd('.'))));
        async Task<bool> HasAddressAsync(string host) =>
            (await HostAddresses.FindAsync(host, decided.Token)).Contains(address);

        Task<bool>[] checks =
        [
            HasNameAsync(NameRecords.AskSystemAsync(address, decided.Token)),
            HasNameAsync(records.FindAllAsync(address, decided.Token)),
            .. hosts.Where(static host => host is not ['*', '.', ..]).Select(HasAddressAsync),
        ];
        await foreach (Task<bool> check in Task.WhenEach(checks).WithCancellation(cancellationToken))
        {
            if (await check)
            {
                await decided.CancelAsync();
                return true;
            }
        }

        return false;
    }

    private static bool Covers(string host, string name) => host is ['*', '.', ..]
        ? name.EndsWith(host[1..], StringComparison.OrdinalIgnoreCase)
        : name.Equals(host, StringComparison.OrdinalIgnoreCase);
}

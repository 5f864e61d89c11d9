using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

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
        X509Certificate2 certificate, IPAddress remote, CancellationToken cancellationToken)
    {
        IPAddress address = remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote;
        X509SubjectAlternativeNameExtension? extension =
            certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        string[] hosts = [.. extension?.EnumerateDnsNames() ?? []];
        IPAddress[] addresses = [.. extension?.EnumerateIPAddresses() ?? []];
        if ((hosts.Length == 0 && addresses.Length == 0) || addresses.Contains(address)
            || await IsAnyAsync(hosts, address, cancellationToken))
        {
            return null;
        }

        string names = string.Join<object>(", ", [.. addresses, .. hosts]);
        return $"certificate of {certificate.Subject} is valid for {names}, not {address}";
    }

    private static async Task<bool> IsAnyAsync(string[] hosts, IPAddress address, CancellationToken cancellationToken)
    {
        if (hosts.Length == 0)
        {
            return false;
        }

        string name = await FindNameAsync(address, cancellationToken);
        if (hosts.Any(host => host.StartsWith("*.", StringComparison.Ordinal)
            ? name.EndsWith(host[1..], StringComparison.OrdinalIgnoreCase)
            : name.Equals(host, StringComparison.OrdinalIgnoreCase)))
        {
            return true;
        }

        foreach (string host in hosts.Where(host => !host.StartsWith("*.", StringComparison.Ordinal)))
        {
            if ((await FindAddressesAsync(host, cancellationToken)).Contains(address))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Empty if the address has no name.</summary>
    private static async Task<string> FindNameAsync(IPAddress address, CancellationToken cancellationToken)
    {
        try
        {
            IPHostEntry entry = await Dns.GetHostEntryAsync(address.ToString(), cancellationToken);
            return entry.HostName.TrimEnd('.');
        }
        catch (SocketException)
        {
            return "";
        }
    }

    private static async Task<IPAddress[]> FindAddressesAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancellationToken);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}

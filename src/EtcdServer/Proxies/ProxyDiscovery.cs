using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Keelson.EtcdServer.Discovery;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Queries the DNS for where the members serve clients: the records _etcd-client-ssl and _etcd-client.
/// </summary>
/// <param name="Domain">--discovery-srv.</param>
/// <param name="Name">--discovery-srv-name; may be empty.</param>
public sealed record ProxyDiscovery(string Domain, string Name)
{
    private static readonly TimeSpan VerifyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether a member is accepted without a certificate for the domain.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>The CAs for the members' certificates; null for the system's.</summary>
    public string? AuthorityFile { get; init; }

    /// <inheritdoc cref="StoreServerOptions.DiscoveryNameServer"/>
    internal IPEndPoint? NameServer { get; init; }

    /// <exception cref="IOException">No member was found, or none with a valid certificate.</exception>
    public async Task<IReadOnlyList<ProxyTarget>> FindAsync(ILogger logger, CancellationToken cancellationToken)
    {
        var options = new StoreServerOptions
        {
            DiscoverySrv = Domain,
            DiscoverySrvName = Name,
            DiscoveryNameServer = NameServer,
        };
        List<ProxyTarget> targets = [];
        foreach (SrvTarget found in
            await new SrvMembers(options, logger).FindTargetsAsync("_etcd-client", cancellationToken))
        {
            Uri url = new UriBuilder(found.Scheme, found.Host, found.Port).Uri;
            if (!IsInsecure && await FindErrorAsync(found, cancellationToken) is { } error)
            {
                logger.IgnoredTarget(url.Authority, error);
                continue;
            }

            targets.Add(new ProxyTarget(url) { Priority = found.Priority, Weight = found.Weight });
        }

        return targets.Count > 0 ? targets : throw new IOException(
            $"expected members with a certificate for {Domain}, found none among those that the DNS names: "
            + "--insecure-discovery takes them without one");
    }

    /// <summary>Anybody may have written the record (etcd 3.6, transport/tls.go: ValidateSecureEndpoints).</summary>
    private async Task<string?> FindErrorAsync(SrvTarget target, CancellationToken cancellationToken)
    {
        if (target.Scheme != "https")
        {
            return "it has no TLS";
        }

        SslClientAuthenticationOptions tls = ClientTls.Read(AuthorityFile, null, null);
        tls.TargetHost = Domain;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(VerifyTimeout);
        try
        {
            Uri url = new UriBuilder(target.Scheme, target.Host, target.Port).Uri;
            await using var stream = new SslStream(await new StoreDialer(url).OpenAsync(timeout.Token));
            await stream.AuthenticateAsClientAsync(tls, timeout.Token);
            return null;
        }
        catch (Exception exception) when (exception
            is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            return exception.Explain();
        }
    }
}

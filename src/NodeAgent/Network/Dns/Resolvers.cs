using System.Net;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>Asks the machine's resolvers one after the other, beginning with the last that answered.</summary>
internal sealed class Resolvers(DnsServerOptions options)
{
    private static readonly DnsMessage Failure = new() { Code = ResponseCode.ServFail };
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly ResolverFile _file = new(options);
    private readonly Lock _lock = new();
    private volatile IPEndPoint? _preferred;
    private long? _warnedAt;

    /// <returns>Records, that there are none, or a server failure.</returns>
    public async Task<DnsMessage> QueryAsync(UpstreamQuery question, CancellationToken stop)
    {
        IPEndPoint[] all = _file.Read();
        int first = Math.Max(0, Array.IndexOf(all, _preferred));
        bool isSilent = true;

        // A datagram may be lost, so a sole resolver is retried once after a timeout.
        for (int attempt = 0; attempt < all.Length || (attempt == 1 && isSilent); attempt++)
        {
            IPEndPoint resolver = all[(first + attempt) % all.Length];
            using var timeout = new CancellationTokenSource(options.Limits.ResolverTimeout, options.Time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
            DnsMessage? response = await ResolverExchange.QueryAsync(resolver, question, linked.Token);
            if (response?.Code is ResponseCode.NoError or ResponseCode.NXDomain)
            {
                // Switch resolvers only after a timeout, not because one failed for a single name.
                if (isSilent)
                {
                    _preferred = resolver;
                }

                return response;
            }

            isSilent &= response is null;
        }

        if (isSilent && all.Length > 0 && !stop.IsCancellationRequested)
        {
            Warn(all);
        }

        return Failure;
    }

    private void Warn(IPEndPoint[] all)
    {
        lock (_lock)
        {
            if (_warnedAt is not { } last || options.Time.GetElapsedTime(last) >= WarningInterval)
            {
                _warnedAt = options.Time.GetTimestamp();
                options.Logger.ResolversUnreachable(string.Join<IPEndPoint>(' ', all));
            }
        }
    }
}

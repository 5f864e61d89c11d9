using System.Net;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>Asks the machine's resolvers one after the other, beginning with the last that answered.</summary>
internal sealed class Resolvers(DnsServerOptions options)
{
    private static readonly DnsMessage Failure = new() { Code = ResponseCode.ServFail };
    private static readonly UpstreamQuery RootServers = new("", RecordType.NS, false, false);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly ResolverFile _file = new(options);
    private readonly Lock _lock = new();
    private volatile IPEndPoint? _preferred;
    private long? _warnedAt;
    private UpstreamQuery? _lastAnswered;

    public IPEndPoint[] List() => _file.Read();

    /// <returns>Records, that there are none, or a server failure.</returns>
    public async Task<DnsMessage> QueryAsync(UpstreamQuery question, CancellationToken stop)
    {
        IPEndPoint[] all = List();
        DnsMessage? response = await AskAsync(all, question, stop);
        if (response is null && all.Length > 0 && !stop.IsCancellationRequested)
        {
            Warn(all);
        }

        return response ?? Failure;
    }

    /// <summary>Repeats a question that was answered, since a resolver may know only the names of its site.</summary>
    public async Task<ResolverState> TryAsync(CancellationToken cancellation)
    {
        UpstreamQuery? known;
        bool isMissed;
        lock (_lock)
        {
            known = _lastAnswered;
            isMissed = _warnedAt is { } last && options.Time.GetElapsedTime(last) < WarningInterval * 2;
        }

        return await AskAsync(List(), known ?? RootServers, cancellation) is not null ? ResolverState.Responding
            : known is not null ? ResolverState.Lost
            : isMissed ? ResolverState.Missed
            : ResolverState.Unused;
    }

    /// <returns>Null if none has responded.</returns>
    private async Task<DnsMessage?> AskAsync(IPEndPoint[] all, UpstreamQuery question, CancellationToken stop)
    {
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

                lock (_lock)
                {
                    _lastAnswered = question;
                }

                return response;
            }

            isSilent &= response is null;
        }

        return isSilent ? null : Failure;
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

internal enum ResolverState
{
    Responding,

    /// <summary>None responds, although one has since the node's start.</summary>
    Lost,

    /// <summary>None has ever responded, and pods have asked lately.</summary>
    Missed,

    /// <summary>None has ever responded, and no pod has asked lately, as in a network without any.</summary>
    Unused,
}

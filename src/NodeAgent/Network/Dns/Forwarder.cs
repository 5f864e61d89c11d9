using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>
/// Answers queries for names outside the cluster, from the cache or the upstream resolvers. Identical queries share one
/// upstream query, which also breaks the loop if a resolver forwards to this server.
/// </summary>
internal sealed class Forwarder(DnsServerOptions options, DnsCounters counters, CancellationToken stop)
{
    private static readonly DnsMessage Refusal = new() { Code = ResponseCode.Refused };

    private readonly Lock _lock = new();
    private readonly ResolverCache _cache = new(options.Limits.CacheBytesMax);
    private readonly Dictionary<UpstreamQuery, Forward> _forwards = [];
    private readonly long _start = options.Time.GetTimestamp();
    private int _waiting;

    public Resolvers Resolvers { get; } = new(options);

    private TimeSpan Now => options.Time.GetElapsedTime(_start);

    /// <summary>Never blocks: the caller also answers for the cluster's names.</summary>
    public ValueTask<DnsMessage> RespondAsync(UpstreamQuery question)
    {
        lock (_lock)
        {
            if (_cache.Find(question, Now) is { } cached)
            {
                counters.CountCacheHit();
                return new ValueTask<DnsMessage>(cached);
            }

            Forward? forward = _forwards.GetValueOrDefault(question);
            if (_waiting >= options.Limits.WaitingMax
                || (forward is null && _forwards.Count >= options.Limits.ForwardsMax))
            {
                counters.CountDrop();
                return new ValueTask<DnsMessage>(Refusal);
            }

            if (forward is null)
            {
                counters.CountForward();
                forward = new Forward(Task.Run(() => QueryAsync(question), CancellationToken.None));
                _forwards[question] = forward;
            }

            forward.Waiting++;
            _waiting++;
            return new ValueTask<DnsMessage>(forward.Response);
        }
    }

    /// <summary>After the stop, waits for the upstream queries in flight.</summary>
    public Task WaitForEndAsync()
    {
        lock (_lock)
        {
            return Task.WhenAll(_forwards.Values.Select(static forward => forward.Response));
        }
    }

    private async Task<DnsMessage> QueryAsync(UpstreamQuery question)
    {
        try
        {
            DnsMessage response = await Resolvers.QueryAsync(question, stop);
            lock (_lock)
            {
                return _cache.Add(question, response, Now);
            }
        }
        finally
        {
            lock (_lock)
            {
                _forwards.Remove(question, out Forward? ended);
                _waiting -= ended!.Waiting;
            }
        }
    }

    private sealed class Forward(Task<DnsMessage> response)
    {
        public Task<DnsMessage> Response { get; } = response;

        public int Waiting { get; set; }
    }
}

using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>What a name server has done since its start. All numbers only grow.</summary>
internal sealed class DnsCounters
{
    private readonly long[] _responses = new long[(int)ResponseCode.BadVers + 1];
    private long _queries;
    private long _cacheHits;
    private long _forwarded;
    private long _dropped;

    /// <summary>All messages that came, whatever they were.</summary>
    public long Queries => Interlocked.Read(ref _queries);

    public long CacheHits => Interlocked.Read(ref _cacheHits);

    /// <summary>Questions that went to the resolvers; equal ones at the same time go once.</summary>
    public long Forwarded => Interlocked.Read(ref _forwarded);

    /// <summary>Messages that were no query, and queries, responses and connections given up at a limit.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>By the code's usual name, such as "NXDOMAIN".</summary>
    public IEnumerable<(string Code, long Count)> Responses => Enum.GetValues<ResponseCode>()
        .Select(code => (code.ToString().ToUpperInvariant(), Interlocked.Read(ref _responses[(int)code])));

    public void CountQuery() => Interlocked.Increment(ref _queries);

    public void CountCacheHit() => Interlocked.Increment(ref _cacheHits);

    public void CountForward() => Interlocked.Increment(ref _forwarded);

    public void CountDrop() => Interlocked.Increment(ref _dropped);

    public void CountResponse(ResponseCode code) => Interlocked.Increment(ref _responses[(int)code]);
}

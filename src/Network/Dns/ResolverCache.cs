namespace Keelson.Network.Dns;

/// <summary>
/// Caches the answers of the machine's resolvers for their TTLs, and evicts the least recently used when full. Times
/// count from any fixed moment. Not safe for parallel use.
/// </summary>
internal sealed class ResolverCache(long bytesMax)
{
    /// <summary>What kubeadm gives CoreDNS: people expect a changed name to reach pods that soon.</summary>
    public const uint TtlMax = 30;

    private const int EntryBytes = 400;
    private const int RecordBytes = 200;

    private readonly Dictionary<UpstreamQuery, LinkedListNode<CachedResponse>> _entries = [];
    private readonly LinkedList<CachedResponse> _byUse = [];

    /// <summary>An estimate of the memory that the answers take.</summary>
    public long Bytes { get; private set; }

    /// <returns>The answer with the time that it has left; null if there is none.</returns>
    public DnsMessage? Find(UpstreamQuery question, TimeSpan now)
    {
        if (!_entries.TryGetValue(question, out LinkedListNode<CachedResponse>? node))
        {
            return null;
        }

        long age = Math.Max(0, (long)(now - node.Value.Since).TotalSeconds);
        if (age >= node.Value.Ttl)
        {
            Remove(node);
            return null;
        }

        _byUse.Remove(node);
        _byUse.AddLast(node);
        return WithTtl(node.Value.Response, node.Value.Ttl - (uint)age);
    }

    /// <summary>Keeps an answer if it may be kept.</summary>
    /// <returns>The answer as clients get it.</returns>
    public DnsMessage Add(UpstreamQuery question, DnsMessage response, TimeSpan now)
    {
        if (_entries.TryGetValue(question, out LinkedListNode<CachedResponse>? old))
        {
            Remove(old);
        }

        uint ttl = TtlOf(response, question.Type);
        int bytes = EntryBytes + (question.Name.Length * 5) + RecordsOf(response).Sum(BytesOf);
        if (ttl > 0 && bytes <= bytesMax / 16)
        {
            _entries[question] = _byUse.AddLast(new CachedResponse(question, response, now, ttl, bytes));
            Bytes += bytes;
            while (Bytes > bytesMax)
            {
                Remove(_byUse.First!);
            }
        }

        return WithTtl(response, ttl);
    }

    /// <summary>A negative answer may be cached only if an SOA record says for how long (RFC 2308).</summary>
    private static uint TtlOf(DnsMessage response, RecordType type)
    {
        if (response.Code is not (ResponseCode.NoError or ResponseCode.NXDomain) || response.Has(HeaderBits.Truncated))
        {
            return 0;
        }

        bool isFound = response.Code == ResponseCode.NoError
            && response.Answers.Any(record => record.Type == type || type == RecordType.Any);
        uint ttl = isFound ? TtlMax : response.Authority.Min(static record => record.NegativeTtl) ?? 0;
        return RecordsOf(response).Aggregate(Math.Min(ttl, TtlMax), static (min, one) => Math.Min(min, one.Ttl));
    }

    private static IEnumerable<ResourceRecord> RecordsOf(DnsMessage response) =>
        response.Answers.Concat(response.Authority).Concat(response.Additional);

    private static int BytesOf(ResourceRecord record) => RecordBytes + record.Head.Length + record.Tail.Length
        + (sizeof(char) * (record.Name.Length + record.Targets.Sum(static target => target.Length)));

    private static DnsMessage WithTtl(DnsMessage response, uint ttl) => response with
    {
        Answers = WithTtl(response.Answers, ttl),
        Authority = WithTtl(response.Authority, ttl),
        Additional = WithTtl(response.Additional, ttl),
    };

    private static ResourceRecord[] WithTtl(IReadOnlyList<ResourceRecord> records, uint ttl) =>
        records.Count == 0 ? [] : [.. records.Select(record => record with { Ttl = ttl })];

    private void Remove(LinkedListNode<CachedResponse> node)
    {
        _entries.Remove(node.Value.Question);
        _byUse.Remove(node);
        Bytes -= node.Value.Bytes;
    }

    private sealed record CachedResponse(
        UpstreamQuery Question, DnsMessage Response, TimeSpan Since, uint Ttl, int Bytes);
}

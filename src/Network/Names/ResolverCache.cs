namespace Keelson.Network.Names;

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

    private readonly Dictionary<OutsideQuestion, LinkedListNode<CachedResponse>> _entries = [];
    private readonly LinkedList<CachedResponse> _byUse = [];

    /// <summary>An estimate of the memory that the answers take.</summary>
    public long Bytes { get; private set; }

    /// <returns>The answer with the time that it has left; null if there is none.</returns>
    public DnsMessage? Find(OutsideQuestion question, TimeSpan now)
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
        return WithTtl(node.Value.Answer, node.Value.Ttl - (uint)age);
    }

    /// <summary>Keeps an answer if it may be kept.</summary>
    /// <returns>The answer as clients get it.</returns>
    public DnsMessage Add(OutsideQuestion question, DnsMessage answer, TimeSpan now)
    {
        if (_entries.TryGetValue(question, out LinkedListNode<CachedResponse>? old))
        {
            Remove(old);
        }

        uint ttl = TtlOf(answer, question.Type);
        int bytes = EntryBytes + (question.Name.Length * 5) + RecordsOf(answer).Sum(BytesOf);
        if (ttl > 0 && bytes <= bytesMax / 16)
        {
            _entries[question] = _byUse.AddLast(new CachedResponse(question, answer, now, ttl, bytes));
            Bytes += bytes;
            while (Bytes > bytesMax)
            {
                Remove(_byUse.First!);
            }
        }

        return WithTtl(answer, ttl);
    }

    /// <summary>A negative answer may be cached only if an SOA record says for how long (RFC 2308).</summary>
    private static uint TtlOf(DnsMessage answer, RecordType type)
    {
        if (answer.Code is not (ResponseCode.NoError or ResponseCode.NXDomain) || answer.Has(HeaderBits.Truncated))
        {
            return 0;
        }

        bool isFound = answer.Code == ResponseCode.NoError
            && answer.Answers.Any(record => record.Type == type || type == RecordType.Any);
        uint ttl = isFound ? TtlMax : answer.Authority.Min(static record => record.NegativeTtl) ?? 0;
        return RecordsOf(answer).Aggregate(Math.Min(ttl, TtlMax), static (min, one) => Math.Min(min, one.Ttl));
    }

    private static IEnumerable<ResourceRecord> RecordsOf(DnsMessage answer) =>
        answer.Answers.Concat(answer.Authority).Concat(answer.Additional);

    private static int BytesOf(ResourceRecord record) => RecordBytes + record.Head.Length + record.Tail.Length
        + (sizeof(char) * (record.Name.Length + record.Targets.Sum(static target => target.Length)));

    private static DnsMessage WithTtl(DnsMessage answer, uint ttl) => answer with
    {
        Answers = WithTtl(answer.Answers, ttl),
        Authority = WithTtl(answer.Authority, ttl),
        Additional = WithTtl(answer.Additional, ttl),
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
        OutsideQuestion Question, DnsMessage Answer, TimeSpan Since, uint Ttl, int Bytes);
}

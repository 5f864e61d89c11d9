namespace Keelson.Network.Dns;

/// <summary>Which queries are served, and how an answer becomes the response to one.</summary>
internal static class Responses
{
    /// <summary>The longest query, and the longest response over UDP.</summary>
    public const ushort DatagramBytesMax = 4096;

    private const HeaderBits Repeated = HeaderBits.Opcode | HeaderBits.RecursionDesired | HeaderBits.CheckingDisabled;

    /// <returns>
    /// Null for what gets no response; two servers that responded to responses would never stop. Of a malformed query
    /// only the header.
    /// </returns>
    public static DnsMessage? ReadQuery(ReadOnlySpan<byte> bytes) =>
        (DnsReader.Read(bytes) ?? DnsReader.ReadHeader(bytes)) is { } query && !query.Has(HeaderBits.Response)
            ? query
            : null;

    /// <returns>Why the query is not served; null if it is.</returns>
    public static ResponseCode? ErrorOf(DnsMessage query) => query switch
    {
        _ when query.Has(HeaderBits.Opcode) => ResponseCode.NotImp,
        { Question: null or { Type: RecordType.Opt } } => ResponseCode.FormErr,
        { Edns.Version: > 0 } => ResponseCode.BadVers,
        { Question: { Class: not Question.Internet } or { Type: RecordType.Axfr or RecordType.Ixfr } } =>
            ResponseCode.Refused,
        _ => null,
    };

    /// <summary>The longest UDP response that the sender of a query accepts.</summary>
    public static int BytesMaxOf(DnsMessage query) =>
        Math.Clamp((int)(query.Edns?.DatagramBytesMax ?? 0), DnsWriter.BufferMin, DatagramBytesMax);

    /// <summary>Puts the cluster's aliases, if any led outside, before what the resolvers said.</summary>
    public static DnsMessage Join(DnsMessage known, DnsMessage outside) => known.Answers.Count == 0
        ? outside with { Bits = outside.Bits & ~HeaderBits.Authoritative }
        : outside with
        {
            Bits = HeaderBits.Authoritative | (outside.Bits & HeaderBits.Truncated),
            Answers = [.. known.Answers, .. outside.Answers],
        };

    /// <param name="query">The query as the client sent it.</param>
    /// <param name="response">The code and the records.</param>
    /// <param name="rotation">Any number from 0, which chooses the first of several addresses or servers.</param>
    public static DnsMessage To(DnsMessage query, DnsMessage response, int rotation)
    {
        // RFC 6840, section 5.8: only a client that knows the bit gets it.
        bool knowsAuthentic = query.Has(HeaderBits.AuthenticData) || query.Edns?.WantsSignatures == true;
        HeaderBits passed = HeaderBits.Authoritative | HeaderBits.Truncated
            | (knowsAuthentic ? HeaderBits.AuthenticData : HeaderBits.None);
        return response with
        {
            Id = query.Id,
            Bits = HeaderBits.Response | HeaderBits.RecursionAvailable | (query.Bits & Repeated)
                | (response.Bits & passed),
            Question = query.Question,
            RawName = query.RawName,
            Answers = Rotate(response.Answers, rotation),
            Edns = query.Edns is null ? null : new Edns(DatagramBytesMax, query.Edns.WantsSignatures),
        };
    }

    /// <summary>Most clients take the first address. Aliases stay in front, where the C library expects them.</summary>
    private static IReadOnlyList<ResourceRecord> Rotate(IReadOnlyList<ResourceRecord> records, int rotation)
    {
        if (records is not [.., _, { Type: RecordType.A or RecordType.Aaaa or RecordType.Srv } last])
        {
            return records;
        }

        int first = records.Count - 1;
        while (first > 0 && records[first - 1].Type == last.Type)
        {
            first--;
        }

        ResourceRecord[] rotated = [.. records];
        int count = records.Count - first;
        for (int index = 0; index < count; index++)
        {
            rotated[first + index] = records[first + ((index + (rotation % count)) % count)];
        }

        return rotated;
    }
}

namespace Keelson.Network.Dns;

/// <summary>A question to the machine's resolvers, with all that their answer depends on.</summary>
internal readonly record struct UpstreamQuery(string Name, RecordType Type, bool WantsSignatures, bool IsUnchecked)
{
    /// <summary>
    /// Fits nearly every path without fragmentation; fragments are easier to forge than whole datagrams.
    /// </summary>
    public const ushort DatagramBytesMax = 1232;

    public static UpstreamQuery Of(DnsMessage query, string name) => new(
        name, query.Question!.Type, query.Edns?.WantsSignatures == true, query.Has(HeaderBits.CheckingDisabled));

    /// <summary>Whether a message is the response to a query, and not a late or forged one.</summary>
    public static bool IsResponse(DnsMessage response, DnsMessage query) =>
        response.Id == query.Id && response.Has(HeaderBits.Response) && !response.Has(HeaderBits.Opcode)
        && (response.Question is null
            ? response.Code is ResponseCode.FormErr or ResponseCode.NotImp or ResponseCode.Refused
            : response.Question == query.Question);

    public DnsMessage ToQuery(ushort id, bool hasEdns) => new()
    {
        Id = id,
        Bits = HeaderBits.RecursionDesired | HeaderBits.AuthenticData
            | (IsUnchecked ? HeaderBits.CheckingDisabled : HeaderBits.None),
        Question = new Question(Name, Type),
        Edns = hasEdns ? new Edns(DatagramBytesMax, WantsSignatures) : null,
    };
}

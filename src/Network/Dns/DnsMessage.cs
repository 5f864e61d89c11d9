namespace Keelson.Network.Dns;

/// <summary>A query or a response (RFC 1035). Its lists may be shared, and are never changed.</summary>
internal sealed record DnsMessage
{
    public const int HeaderBytes = 12;

    /// <summary>The most that TCP's length prefix can express.</summary>
    public const int BytesMax = ushort.MaxValue;

    public ushort Id { get; init; }

    public HeaderBits Bits { get; init; }

    public ResponseCode Code { get; init; }

    public Question? Question { get; init; }

    /// <summary>The question's name as it came. Some clients mix its case, and refuse answers that do not.</summary>
    public byte[]? RawName { get; init; }

    public IReadOnlyList<ResourceRecord> Answers { get; init; } = [];

    public IReadOnlyList<ResourceRecord> Authority { get; init; } = [];

    public IReadOnlyList<ResourceRecord> Additional { get; init; } = [];

    public Edns? Edns { get; init; }

    public bool Has(HeaderBits any) => (Bits & any) != HeaderBits.None;
}

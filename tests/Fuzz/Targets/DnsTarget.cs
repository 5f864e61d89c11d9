using System.Net;
using Keelson.Fuzz.Driver;
using Keelson.Network.Dns;

namespace Keelson.Fuzz.Targets;

/// <summary>DNS messages, of pods and of resolvers.</summary>
internal sealed class DnsTarget : FuzzTarget
{
    private readonly byte[] _first = new byte[DnsMessage.BytesMax];
    private readonly byte[] _second = new byte[DnsMessage.BytesMax];

    public override string Name => "dns";

    public override int SmokeInputs => 15_000;

    /// <summary>A pointer of two bytes may stand for a name of 253 characters.</summary>
    public override long AllocatedBytesMax(FuzzInput input) => 8 * base.AllocatedBytesMax(input);

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        if (DnsReader.Read(input.Parts[0]) is not { } message)
        {
            return false;
        }

        string name = message.Question?.Name ?? "";
        _ = DomainName.ParseReverse(name);
        _ = DomainName.ParseDashed(name.Split('.')[0]);
        DnsMessage kept =
            new ResolverCache(1 << 20).Add(default(UpstreamQuery) with { Name = name }, message, default);
        Span<byte> cut = _first.AsSpan(0, DnsWriter.BufferMin);
        cut = cut[..DnsWriter.Write(Responses.To(message, kept, message.Id), cut)];
        FuzzViolationException.Require(
            DnsReader.Read(cut) is { } response && response.Question == message.Question, "another question");

        Span<byte> first = _first.AsSpan(0, DnsWriter.Write(message, _first));
        DnsMessage? again = DnsReader.Read(first);
        FuzzViolationException.Require(
            again is not null && first.SequenceEqual(_second.AsSpan(0, DnsWriter.Write(again, _second))),
            "what was written is read as something else");
        return true;
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus()
    {
        const string name = "10-0-0-1.shop.pod.cluster.local";
        DnsMessage query = new UpstreamQuery(name, RecordType.A, true, true).ToQuery(7, hasEdns: true);
        var response = new DnsMessage
        {
            Answers =
            [
                ResourceRecord.Link(name, RecordType.Cname, "a.example.org"),
                .. Enumerable.Repeat(ResourceRecord.Server("a.example.org", 80, "b.example.org"), 15),
            ],
            Authority = [ResourceRecord.StartOfAuthority("example.org", "b.example.org")],
            Additional = [ResourceRecord.Address("b.example.org", IPAddress.IPv6Loopback)],
        };
        DnsMessage[] samples =
        [
            query,
            Responses.To(query, response, rotation: 0),
            new() { Question = new Question(DomainName.Reverse(IPAddress.Loopback), RecordType.Ptr) },
            new() { Question = new Question(DomainName.Reverse(IPAddress.IPv6Loopback), RecordType.Ptr) },
        ];
        return [.. samples.Select(sample => new FuzzInput(_first[..DnsWriter.Write(sample, _first)]))];
    }
}

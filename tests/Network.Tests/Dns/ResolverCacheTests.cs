using Keelson.Network.Dns;

namespace Keelson.Network.Tests.Dns;

public sealed class ResolverCacheTests
{
    private static readonly UpstreamQuery Org = new("org", RecordType.A, WantsSignatures: false, IsUnchecked: false);

    [TestCase(20u, 0, 20u)]
    [TestCase(20u, 19, 1u)]
    [TestCase(20u, 20, null)]
    [TestCase(3600u, 10, 20u)]
    [TestCase(3600u, 30, null)]
    [TestCase(0u, 0, null)]
    public void Find_Later_CountsTheCappedTimeDown(uint ttl, int seconds, uint? expected)
    {
        var cache = new ResolverCache(1 << 20);
        cache.Add(Org, ResponseOf(ttl), TimeSpan.FromSeconds(100));

        Assert.That(cache.Find(Org, TimeSpan.FromSeconds(100 + seconds))?.Answers[0].Ttl, Is.EqualTo(expected));
        Assert.That(cache.Find(Org with { WantsSignatures = true }, TimeSpan.FromSeconds(100)), Is.Null);
    }

    [TestCase("NXDomain", true, 5u)]
    [TestCase("NoError", true, 5u)]
    [TestCase("NXDomain", false, null)]
    [TestCase("ServFail", true, null)]
    public void Find_OfAbsence_LastsAsTheAuthoritySays(string code, bool hasAuthority, uint? expected)
    {
        var cache = new ResolverCache(1 << 20);
        ResourceRecord[] authority = hasAuthority ? [ResourceRecord.StartOfAuthority("org", "a") with { Ttl = 9 }] : [];

        cache.Add(Org, new DnsMessage { Code = Enum.Parse<ResponseCode>(code), Authority = authority }, TimeSpan.Zero);

        Assert.That(cache.Find(Org, TimeSpan.Zero)?.Authority[0].Ttl, Is.EqualTo(expected));
    }

    [Test]
    public void Add_BeyondTheLimit_DropsWhatNobodyAsksFor()
    {
        var cache = new ResolverCache(20_000);
        cache.Add(Org, ResponseOf(9), TimeSpan.Zero);

        for (int number = 0; number < 1000; number++)
        {
            cache.Add(Org with { Name = $"n{number}" }, ResponseOf(9), TimeSpan.Zero);
            Assert.That(cache.Find(Org, TimeSpan.Zero), Is.Not.Null);
        }

        Assert.That(cache.Bytes, Is.InRange(19_000, 20_000));
        Assert.That(cache.Find(Org with { Name = "n0" }, TimeSpan.Zero), Is.Null);
    }

    private static DnsMessage ResponseOf(uint ttl) =>
        new() { Answers = [ResourceRecord.Address("org", IPAddress.Loopback) with { Ttl = ttl }] };
}

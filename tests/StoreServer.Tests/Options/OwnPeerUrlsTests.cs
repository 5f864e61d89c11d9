using System.Net;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>Goal: a member finds itself in --initial-cluster wherever etcd does.</summary>
internal sealed class OwnPeerUrlsTests
{
    [TestCase("http://10.0.0.1:2380", "http://one:2380")]
    [TestCase("http://one:2380", "http://[fd00::1]:2380")]
    [TestCase("http://one:2380", "http://alias:2380")]
    [TestCase("http://[FD00:0:0::1]:2380", "http://[fd00::1]:2380")]
    public async Task Url_OfTheSameAddress_TakesTheListsSpelling(string advertised, string listed)
    {
        StoreServerOptions options = Of(advertised, listed);

        Assert.That(options.Validate(), Is.Empty);
        Assert.That($"{(await AlignAsync(options)).InitialAdvertisePeerUrls.Single()}", Is.EqualTo(listed));
    }

    [TestCase("http://one:2381")]
    [TestCase("https://one:2380")]
    [TestCase("http://10.0.0.2:2380")]
    public void Url_ThatNoLookupCanMatch_IsRefusedAtOnce(string listed) =>
        Assert.That(Of("http://10.0.0.1:2380", listed).Validate(), Has.One.Contains("must include the URLs"));

    [Test]
    public void Name_OfAnotherAddress_EndsTheStart() => Assert.That(
        () => AlignAsync(Of("http://10.0.0.2:2380", "http://one:2380")),
        Throws.TypeOf<IOException>().With.Message.EndsWith("(one resolves to fd00::1 10.0.0.1)"));

    private static StoreServerOptions Of(string advertised, string listed) => new()
    {
        InitialAdvertisePeerUrls = [EndpointUrl.Parse(advertised, out _)!],
        InitialCluster = $"default={listed}",
    };

    /// <summary>All names have the same two addresses, but the first lookup comes too early.</summary>
    private static Task<StoreServerOptions> AlignAsync(StoreServerOptions options)
    {
        int lookups = 0;
        IPAddress[] Find(string host) => IPAddress.TryParse(host, out IPAddress? address) ? [address]
            : Interlocked.Increment(ref lookups) == 1 ? []
            : [IPAddress.Parse("fd00::1"), IPAddress.Parse("10.0.0.1")];

        return OwnPeerUrls.AlignAsync(options, (host, _) => Task.FromResult(Find(host)), default);
    }
}

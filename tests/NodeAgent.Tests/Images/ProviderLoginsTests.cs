using Keelson.NodeAgent.Images;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>Goal: a kubelet's credential providers are called, and their responses cached, as they expect.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ProviderLoginsTests : IDisposable
{
    private const string Version = "credentialprovider.kubelet.k8s.io/v1";
    private const string Respond = """cat >>"$CALLS"; echo >>"$CALLS"; echo "$0" """;

    private readonly string _calls = Path.GetTempFileName();
    private readonly FakeTimeProvider _clock = new();

    public void Dispose() => File.Delete(_calls);

    [Test]
    public async Task Provider_GetsTheRepository_OfAnImageThatItMatches()
    {
        ProviderLogins logins = LoginsOf(Respond, Response("Image"));
        Assert.That(await logins.FindAsync("other.example/app", default), Is.Empty);
        Assert.That((await logins.FindAsync("a.registry.example/x:1", default)).Single().Password, Is.EqualTo("p"));
        Assert.That(await File.ReadAllLinesAsync(_calls), Is.EqualTo(
            [$$"""{"kind":"CredentialProviderRequest","apiVersion":"{{Version}}","image":"a.registry.example/x"}"""]));
    }

    [TestCase("Image", null, 3)]
    [TestCase("Registry", null, 2)]
    [TestCase("Global", null, 1)]
    [TestCase("Global", "90s", 2)]
    [TestCase("Global", "0s", 4)]
    public async Task Response_IsCached_AsItSays(string keyType, string? duration, int calls)
    {
        ProviderLogins logins = LoginsOf(Respond, Response(keyType, duration));
        foreach (string image in (string[])["a.@/app:1", "a.@/app:2", "a.@/db", "b.@/app"])
        {
            Assert.That(await logins.FindAsync(image.Replace("@", "registry.example"), default), Has.Count.EqualTo(1));
            _clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.That(await File.ReadAllLinesAsync(_calls), Has.Length.EqualTo(calls));
    }

    [Test]
    public async Task Pulls_AtOneTime_ShareACall()
    {
        ProviderLogins logins = LoginsOf(Respond, Response("Image"));
        await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => logins.FindAsync("a.registry.example/app", default)));
        Assert.That(await File.ReadAllLinesAsync(_calls), Has.Length.EqualTo(1));
    }

    [TestCase("exit 1")]
    [TestCase("echo '[]'")]
    [TestCase("echo nonsense")]
    [TestCase("""echo "$0" | sed s/Image/Pod/""")]
    [TestCase("""echo "$0" | sed s/v1/v2/""")]
    [TestCase("""echo "$0" | sed 's/"p"/1/'""")]
    [TestCase("sleep 1000; exit")]
    public async Task Provider_ThatFailsOrHangs_HasNoLogins(string script)
    {
        var found = LoginsOf(script, Response("Image")).FindAsync("a.registry.example/app", default);
        _clock.Advance(script.StartsWith("sleep") ? TimeSpan.FromMinutes(1) : default);
        Assert.That(await found, Is.Empty);
    }

    private static string Response(string keyType, string? duration = null) => $$$"""
        {"kind":"CredentialProviderResponse","apiVersion":"{{{Version}}}","cacheKeyType":"{{{keyType}}}",
        "cacheDuration":{{{(duration is null ? "null" : $"\"{duration}\"")}}},
        "auth":{"*.registry.example":{"username":"u","password":"p"} }}
        """;

    private ProviderLogins LoginsOf(string script, string response) => new(
        [
            new("/bin/sh", Version, ["*.registry.example"], TimeSpan.FromHours(1))
            {
                Args = ["-c", script, response],
                Variables = new Dictionary<string, string> { ["CALLS"] = _calls },
            },
        ],
        _clock,
        NullLogger.Instance);
}

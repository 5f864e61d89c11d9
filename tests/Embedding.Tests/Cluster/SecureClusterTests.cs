using Keelson.Cluster;
using Keelson.Processes;
using Keelson.Wire;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Goal: only who has a certificate is a member or a client.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class SecureClusterTests : IDisposable
{
    private static readonly string[] Names = ["a", "b", "c"];

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly MemberFiles _files;
    private readonly Uri _clients = new($"https://127.0.0.1:{LoopbackPort.FindFree()}");
    private readonly Dictionary<string, Uri> _members = Names.ToDictionary(
        static name => name, static _ => new Uri($"https://127.0.0.1:{LoopbackPort.FindFree()}"));

    public SecureClusterTests()
    {
        _files = new MemberFiles(Path.Combine(_directory, "certificates"));
    }

    public void Dispose()
    {
        _files.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Members_WithCertificates_HoldAStoreAndServeClients()
    {
        ClusterStore[] members = await Task.WhenAll(Names.Select(name => StartAsync(name, _files)));
        await members[1].Store.PutAsync("greeting", "hello");
        await members[2].SynchronizeAsync();
        Assert.That($"{members[2].Store.Get("greeting")?.Value}", Is.EqualTo("hello"));

        using HttpClient known = _files.Connect("operator");
        Assert.That(await known.GetStringAsync(new Uri(_clients, "/health")), Does.Contain("true"));
        using HttpClient unknown = _files.Connect(null);
        Assert.That(
            async () => await unknown.GetStringAsync(new Uri(_clients, "/health")),
            Throws.InstanceOf<HttpRequestException>());
        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Member_OfAnotherAuthority_StaysOutside()
    {
        using var others = new MemberFiles(Path.Combine(_directory, "other"));
        ClusterStore[] members = await Task.WhenAll(Names[..2].Select(name => StartAsync(name, _files)));
        Assert.That(
            async () => await StartAsync("c", others, seconds: 2), Throws.InstanceOf<OperationCanceledException>());
        await members[0].Store.PutAsync("greeting", "hello");
        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    private async Task<ClusterStore> StartAsync(string name, MemberFiles files, int seconds = 60)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(seconds));
        var options = new ClusterStoreOptions
        {
            Name = name,
            Directory = Path.Combine(_directory, name),
            Members = _members,
            Clients = name == "a" ? _clients : null,
            Certificates = files.Issue(name),
        };
        return await ClusterStore.StartAsync(options, late.Token);
    }
}

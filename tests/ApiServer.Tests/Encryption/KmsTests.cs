using System.Text.Json.Nodes;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Storage.Encryption;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Etcd;
using Microsoft.Extensions.Time.Testing;
using static Keelson.ApiServer.Tests.Encryption.TestKeys;

namespace Keelson.ApiServer.Tests.Encryption;

/// <summary>Goal: a plugin is asked seldom, its key is followed, and its trouble stays with what needs it.</summary>
[Category("Long")]
internal sealed class KmsTests
{
    private const string Space = "/api/v1/namespaces/default";

    private static readonly byte[] Key = "/registry/secrets/default/a"u8.ToArray();

    private readonly FakeTimeProvider _time = TestObjects.Clock();
    private TestKeys _keys = null!;
    private TestKmsPlugin _plugin = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _keys = new TestKeys();
        _plugin = await TestKmsPlugin.StartAsync(_keys.Folder);
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _plugin.DisposeAsync();
        await _keys.DisposeAsync();
    }

    [Test]
    public async Task Key_ThatThePluginReplaces_MakesItsValuesStale()
    {
        ResourceEncryption encryption = await OpenAsync();
        Transformed old = Encrypt(encryption);
        _plugin.KeyId = "second";
        Assert.That(
            (await IsWellAfterAsync(encryption, 1), (await DecryptAsync(encryption, old)).IsStale),
            Is.EqualTo((true, false)));
        Assert.That(
            (await IsWellAfterAsync(encryption, 20), (await DecryptAsync(encryption, old)).IsStale),
            Is.EqualTo((true, true)));
        Assert.That(await DecryptAsync(encryption, Encrypt(encryption)) is { Error: null, IsStale: false }, Is.True);
        Assert.That(_plugin.Decryptions, Is.Zero);
    }

    [Test]
    public async Task Plugin_ThatIsDead_EndsWritesAfterThreeMinutesAndReadsNever()
    {
        ResourceEncryption encryption = await OpenAsync();
        Transformed stored = Encrypt(encryption);
        await _plugin.DisposeAsync();
        Assert.That(
            (await IsWellAfterAsync(encryption, 179), Encrypt(encryption).Error is null), Is.EqualTo((false, true)));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.That(Encrypt(encryption).Error, Does.Contain("code = Unavailable desc = dial unix "));
        Assert.That((await DecryptAsync(encryption, stored)).Error, Is.Null);
        await _plugin.StartAsync();
        Assert.That(
            (await IsWellAfterAsync(encryption, 3), Encrypt(encryption).Error is null), Is.EqualTo((true, true)));
    }

    [Test]
    public async Task Seed_OfAnotherServer_IsAskedForOnceAndAgainAfterATimeout()
    {
        const string Late =
            "failed to decrypt DEK, error: rpc error: code = DeadlineExceeded desc = context deadline exceeded";
        Transformed stored = Encrypt(await OpenAsync());
        ResourceEncryption other = await OpenAsync("500ms");
        var pause = new TaskCompletionSource();
        _plugin.DecryptGate = pause.Task;
        Transformed[] all = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => DecryptAsync(other, stored)));
        Assert.That(all.Select(static transformed => transformed.Error), Has.All.EqualTo(Late));
        pause.SetResult();
        int rounds = 1;
        // On a busy machine, a plugin that answers may miss the short timeout as well.
        for (; all[0].Error == Late && rounds < 20; rounds++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            all = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => DecryptAsync(other, stored)));
        }

        Assert.That(all.Select(static transformed => transformed.Error), Has.All.Null);
        Assert.That(_plugin.Decryptions, Is.AtMost(rounds));
    }

    [TestCase("", "ok", "a.example.com", "keyID is empty")]
    [TestCase("first", "sealed", "a.example.com", "got unexpected healthz status: sealed")]
    [TestCase("first", "ok", "hint", "not a fully qualified domain name")]
    public async Task Reload_WithAPluginThatBreaksTheRules_WaitsUntilItWorks(
        string keyId, string health, string annotation, string error)
    {
        ResourceEncryption encryption = _keys.Open(_time, Entry("secrets", InClear));
        (_plugin.KeyId, _plugin.Health, _plugin.Annotation) = (keyId, health, annotation);
        _keys.Write(Entry("secrets", _plugin.Provider));
        await encryption.ReloadAsync();
        Assert.That(_keys.Log, Does.Contain(error));
        Assert.That(IdentityCipher.IsEncrypted(Encrypt(encryption).Value.Span), Is.False);
        (_plugin.KeyId, _plugin.Health, _plugin.Annotation) = ("first", "ok", "a.example.com");
        _time.Advance(TimeSpan.FromSeconds(3));
        await encryption.ReloadAsync();
        Assert.That(IdentityCipher.IsEncrypted(Encrypt(encryption).Value.Span), Is.True);
    }

    [Test]
    public async Task Plugin_ThatHangs_HoldsUpOnlyWhatNeedsItsAnswer()
    {
        string entry = Entry("secrets, limitranges", _plugin.Provider);
        TestApiServer writer = await _keys.StartAsync(entry);
        TestApiServer reader = await _keys.StartAsync(entry);
        var pause = new TaskCompletionSource();
        _plugin.DecryptGate = pause.Task;
        JsonNode range = await writer.ExpectAsync(201, HttpMethod.Post, $"{Space}/limitranges", """
            {"metadata":{"name":"l"},"spec":{"limits":[{"type":"Pod","max":{"cpu":"1"}}]}}
            """);
        string after = $"resourceVersion={range["metadata"]!["resourceVersion"]}";
        await writer.ExpectAsync(201, HttpMethod.Post, $"{Space}/secrets", """{"metadata":{"name":"s"}}""");
        await writer.ExpectAsync(201, HttpMethod.Post, $"{Space}/configmaps", """{"metadata":{"name":"c"}}""");
        Task<List<string>> secrets = reader.ReadEventsAsync($"{Space}/secrets?{after}&labelSelector=!x", 1);

        Assert.That(await reader.ReadEventsAsync($"{Space}/configmaps?{after}", 1), Is.EqualTo(["ADDED c"]));
        Assert.That(secrets.IsCompleted, Is.False);
        pause.SetResult();
        Assert.That(await secrets, Is.EqualTo(["ADDED s"]));

        // The watch cache has passed the limit range, and admission gets it all the same.
        await reader.ExpectAsync(
            201, HttpMethod.Post, $"{Space}/serviceaccounts", """{"metadata":{"name":"default"}}""");
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        const string Pod = """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}""";
        while ((await reader.SendAsync(HttpMethod.Post, $"{Space}/pods?dryRun=All", Pod)).Code is not 403 and var code)
        {
            Assert.That((code, limit.IsCancellationRequested), Is.EqualTo((201, false)));
        }

        Assert.That(_plugin.Decryptions, Is.EqualTo(1));
        Assert.That(
            $"{await reader.GetAsync("/metrics")}",
            Does.Contain("apiserver_storage_envelope_transformation_cache_misses_total 1")
                .And.Contain("grpc_status_code=\"OK\",method_name=\"/v2.KeyManagementService/Decrypt\""));
    }

    [Test]
    public async Task Server_WhosePluginIsMissing_StartsAndIsReadyWhenItComes()
    {
        await _plugin.DisposeAsync();
        TestApiServer server = await _keys.StartAsync(Entry("secrets", _plugin.Provider));
        foreach (string root in (string[])["/healthz", "/readyz"])
        {
            Assert.That(
                $"{await server.ExpectAsync(500, HttpMethod.Get, root)}", Does.Contain("[-]kms-providers failed"));
        }

        await server.GetAsync("/livez");
        await server.GetAsync("/readyz?exclude=kms-providers");
        await server.ExpectAsync(500, HttpMethod.Post, $"{Space}/secrets", """{"metadata":{"name":"s"}}""");
        await _plugin.StartAsync();
        await server.UntilAsync("/readyz/kms-providers", static (code, _) => code == 200);
        await server.ExpectAsync(201, HttpMethod.Post, $"{Space}/secrets", """{"metadata":{"name":"s"}}""");
    }

    [TestCase("secrets, configmaps", 200)]
    [TestCase("'*.*'", 503)]
    public async Task Server_ThatRestartsWithoutItsPlugin_ServesWhatItCan_AndRecovers(string resources, int meanwhile)
    {
        string entry = Entry(resources, _plugin.Provider);
        await _keys.StartAsync(entry);
        await _keys.StopAsync();
        await _plugin.DisposeAsync();

        TestApiServer server = await _keys.StartAsync(entry);
        await server.GetAsync("/livez");
        await server.UntilAsync($"{Space}/pods", (code, _) => code == meanwhile);

        await _plugin.StartAsync();
        await server.UntilAsync("/api/v1/configmaps", static (code, _) => code == 200);
        await server.UntilAsync("/readyz", static (code, _) => code == 200);
    }

    private static Transformed Encrypt(ResourceEncryption encryption) => encryption.Encrypt(Key, "{}"u8.ToArray());

    private static async Task<Transformed> DecryptAsync(ResourceEncryption encryption, Transformed stored) =>
        await encryption.DecryptAsync(new StoredValue { Key = Key, Value = stored.Value }, CancellationToken.None);

    private async Task<ResourceEncryption> OpenAsync(string timeout = "30s")
    {
        ResourceEncryption encryption = _keys.Open(_time, Entry("secrets", _plugin.ProviderWith(timeout)));
        await encryption.StartAsync();
        return encryption;
    }

    private Task<bool> IsWellAfterAsync(ResourceEncryption encryption, int seconds)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return encryption.IsHealthyAsync(CancellationToken.None);
    }
}

using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Base.Identity;
using Keelson.Etcd;
using static Keelson.ApiServer.Tests.Encryption.TestKeys;

namespace Keelson.ApiServer.Tests.Encryption;

/// <summary>Goal: nothing reaches the store in clear, and clients see no difference unless a key is missing.</summary>
[Category("Long")]
internal sealed class EncryptedStoreTests
{
    private const string Space = "/api/v1/namespaces/default";
    private const string Secrets = $"{Space}/secrets";
    private const string Canary = "canary-in-the-mine";

    private TestKeys _keys = null!;

    [SetUp]
    public void Prepare() => _keys = new TestKeys();

    [TearDown]
    public async Task StopAsync() => await _keys.DisposeAsync();

    [Test]
    public async Task Everything_IsEncrypted_OnEveryWayToTheStoreAndBack()
    {
        string everything = Entry("'*.*'", Provider("aesgcm", "one"));
        TestApiServer server = await _keys.StartAsync(everything);
        await server.InstallAsync(TestDefinitions.Define("sealed", """{"word":{"type":"string"}}"""));
        await server.ExpectAsync(
            201,
            HttpMethod.Post,
            TestDefinitions.Widgets("sealed"),
            TestDefinitions.Widget("sealed", "w", $$"""{"word":"{{Canary}}"}"""));
        await ChargeTwoQuotasWithTwoAddressesAsync(server);
        string version = VersionOf(await CreateAsync(server, "a"));
        await server.ExpectAsync(200, HttpMethod.Patch, $"{Secrets}/a", """{"metadata":{"labels":{"x":"y"}}}""");
        await CreateAsync(server, "b");
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Secrets}/b");
        for (int round = 0; round < 20; round++)
        {
            // The first reads all objects, later ones only those whose headers match.
            Assert.That(
                TestDefinitions.NamesIn(await server.GetAsync($"{Secrets}?labelSelector=x")), Is.EqualTo(["a"]));
        }

        // The second server has the events only in the store's history.
        foreach (TestApiServer candidate in (TestApiServer[])[server, await _keys.StartAsync(everything)])
        {
            Assert.That(
                await candidate.ReadEventsAsync($"{Secrets}?resourceVersion={version}&labelSelector=!x", 3),
                Is.EqualTo(["DELETED a", "ADDED b", "DELETED b"]));
        }

        Assert.That(await FindKeysInClearAsync(), Has.All.Match("^/registry/(nodeports$|apiservers/|clusterversion$)"));
        await _keys.PutAsync("/control", "control-in-clear");
        await _keys.StopAsync();
        string files = string.Concat(
            Directory.GetFiles(Path.Combine(_keys.Folder, "store"), "*", SearchOption.AllDirectories)
                .Select(static path => File.ReadAllText(path, Encoding.Latin1).Trim('\0')));
        string[] words =
            ["control-in-clear", Canary, Convert.ToBase64String(Encoding.UTF8.GetBytes(Canary)), SecretOf("one")];
        string all = files + _keys.Log;
        Assert.That(words.Where(word => all.Contains(word, StringComparison.Ordinal)), Is.EqualTo(words[..1]));
    }

    [Test]
    public async Task Update_ThatChangesNothing_WritesOnlyWhatLiesUnderAnotherKey()
    {
        TestApiServer server = await _keys.StartAsync(Entry("secrets", InClear));
        JsonNode secret = await CreateAsync(server, "a");
        (string Start, string[] Providers)[] steps =
        [
            ("k8s:enc:aescbc:v1:one:", [Provider("aescbc", "one"), InClear]),
            ("k8s:enc:aescbc:v1:two:", [Provider("aescbc", "two", "one")]),
            ("k8s:enc:secretbox:v1:one:", [Provider("secretbox", "one"), Provider("aescbc", "two")]),
            ("{", [InClear, Provider("secretbox", "one")]),
        ];
        foreach ((int index, (string start, string[] providers)) in steps.Index())
        {
            _keys.Write(Entry("secrets", providers));
            await server.UntilAsync("/metrics", (_, text) => $"{text}".Contains(
                $"automatic_reloads_total{{status=\"success\"}} {index + 1}", StringComparison.Ordinal));
            JsonNode written = await server.ExpectAsync(200, HttpMethod.Put, $"{Secrets}/a", secret.ToJsonString());
            Assert.That(await _keys.ReadAsync("/registry/secrets/default/a"), Does.StartWith(start));
            secret = await server.ExpectAsync(200, HttpMethod.Put, $"{Secrets}/a", written.ToJsonString());
            Assert.That(VersionOf(secret), Is.EqualTo(VersionOf(written)));
        }
    }

    [Test]
    public async Task Value_ThatCannotBeDecrypted_FailsWhatNeedsItWithUpstreamsError()
    {
        const string Error = "Internal error occurred: ";
        const string Failure = "no matching key was found for the provided AES transformer";
        TestApiServer server = await _keys.StartAsync(Entry("secrets", Provider("aesgcm", "one")));
        // More than a list reads at first.
        JsonNode[] others =
            await Task.WhenAll(Enumerable.Range(0, 40).Select(index => CreateAsync(server, $"a{index}")));
        long version = others.Max(static other => long.Parse(VersionOf(other), CultureInfo.InvariantCulture));
        await _keys.PutAsync("/registry/secrets/default/z", "k8s:enc:aesgcm:v1:lost:text");

        Assert.That(await FailAsync(server, HttpMethod.Get, $"{Secrets}/z"), Is.EqualTo(Error + Failure));
        Assert.That(await FailAsync(server, HttpMethod.Delete, $"{Secrets}/z"), Is.EqualTo(Error + Failure));
        Assert.That(
            await Task.WhenAll(
                FailAsync(server, HttpMethod.Get, Secrets),
                FailAsync(server, HttpMethod.Get, $"{Secrets}?labelSelector=x")),
            Has.All.EqualTo($"{Error}unable to transform key \"/registry/secrets/default/z\": {Failure}"));
        Assert.That(
            await server.ReadEventsAsync($"{Secrets}?resourceVersion={version}", 1),
            Is.EqualTo([$"ERROR {Error}{Failure}"]));
        await server.ExpectAsync(409, HttpMethod.Post, Secrets, """{"metadata":{"name":"z"}}""");
        await server.GetAsync($"{Secrets}/a0");
        Assert.That(_keys.Log.Split('\n'), Has.Exactly(1).Contains("/registry/secrets/default/z"));

        await _keys.PutAsync("/registry/secrets/default/z", """{"metadata":{"name":"z"}}""");
        Assert.That(
            await FailAsync(server, HttpMethod.Get, $"{Secrets}/z"), Is.EqualTo($"{Error}no matching prefix found"));
        Assert.That(
            await FailAsync(await _keys.StartAsync(), HttpMethod.Get, $"{Secrets}/a0"),
            Is.EqualTo($"{Error}identity transformer tried to read encrypted data"));
    }

    private static string VersionOf(JsonNode value) => (string)value["metadata"]!["resourceVersion"]!;

    private static Task<JsonNode> CreateAsync(TestApiServer server, string name) => server.ExpectAsync(
        201,
        HttpMethod.Post,
        Secrets,
        $$$"""{"metadata":{"name":"{{{name}}}"},"stringData":{"word":"{{{Canary}}}"}}""");

    private static async Task<string?> FailAsync(TestApiServer server, HttpMethod method, string path) =>
        (string?)(await server.ExpectAsync(500, method, path))["message"];

    /// <summary>The second of each waits under a key of its own.</summary>
    private static async Task ChargeTwoQuotasWithTwoAddressesAsync(TestApiServer server)
    {
        foreach (string name in (string[])["p", "q"])
        {
            await server.ExpectAsync(201, HttpMethod.Post, $"{Space}/resourcequotas", $$"""
                {"metadata":{"name":"{{name}}"},"spec":{"hard":{"services":"5"} } }
                """);
            await server.ExpectAsync(200, HttpMethod.Patch, $"{Space}/resourcequotas/{name}/status", """
                {"status":{"hard":{"services":"5"},"used":{"services":"0"}}}
                """);
        }

        await server.ExpectAsync(201, HttpMethod.Post, $"{Space}/services", """
            {"metadata":{"name":"s"},"spec":
            {"type":"NodePort","ipFamilyPolicy":"RequireDualStack","ports":[{"port":1}]}}
            """);
        Assert.That(
            (string?)(await server.GetAsync($"{Space}/resourcequotas/q"))["status"]!["used"]!["services"],
            Is.EqualTo("1"));
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Space}/services/s");
    }

    /// <summary>In the whole history.</summary>
    private async Task<List<string>> FindKeysInClearAsync()
    {
        await _keys.PutAsync("/registry/~", "");
        List<(string Key, bool IsClear)> all = [];
        var watch = new WatchCommand(KeyBounds.Prefix("/registry/"u8.ToArray())) { Start = new Revision(1) };
        await foreach (WatchReply batch in _keys.Store.WatchAsync(watch, CancellationToken.None))
        {
            all.AddRange(batch.Events.Where(static candidate => !candidate.IsDelete).Select(static candidate =>
                (Encoding.UTF8.GetString(candidate.Current.Key.Span), !candidate.Current.Value.Span.StartsWith(
                    "k8s:enc:"u8))));
            if (all.RemoveAll(static entry => entry.Key == "/registry/~") > 0)
            {
                break;
            }
        }

        Assert.That(
            all.Select(static entry => entry.Key), Has.Some.Contain("pendingquotas").And.Some.Contain("pendingip"));
        return [.. all.Where(static entry => entry.IsClear).Select(static entry => entry.Key)];
    }
}

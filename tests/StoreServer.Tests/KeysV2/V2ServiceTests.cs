using System.Net;
using System.Text;

namespace Keelson.StoreServer.Tests.KeysV2;

/// <summary>The v2 API over HTTP, where it has no counterpart in a real etcd.</summary>
internal sealed class V2ServiceTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly HttpClient _http = new();
    private TestNode _node = null!;

    [OneTimeSetUp]
    public async Task OneTimeSetUp() => _node = await TestNode.StartAsync("--enable-v2");

    [OneTimeTearDown]
    public async Task OneTimeTearDown()
    {
        _http.Dispose();
        await _node.DisposeAsync();
    }

    [Test]
    public async Task Get_WhereOnlyV3HasKeys_ShowsThem()
    {
        await PutV3Async("/view/a/one", "1");
        await PutV3Async("/view/a-b", "2");
        await PutV3Async("/view/a/two/deep", "3");
        await PutV3Async("/view/c", "4");
        await PutV3Async("/view/c/below", "5");
        await PutV3Async("plain/key", "6");
        Assert.Multiple(async () =>
        {
            Assert.That(
                Names(await GetAsync("/view?recursive=true")),
                Is.EqualTo("/view /view/a-b /view/a /view/a/one /view/a/two /view/a/two/deep /view/c /view/c/below"));
            Assert.That(Names(await GetAsync("/view")), Is.EqualTo("/view /view/a-b /view/a /view/c"));
            Assert.That(await GetAsync("/view/a/one"), Does.Contain("\"value\":\"1\""));
            Assert.That(await GetAsync("/plain/key"), Does.Contain("\"value\":\"6\""));
            Assert.That(await GetAsync("/view/none"), Does.Contain("\"errorCode\":100"));
        });
    }

    [TestCase("/registry/pods/a")]
    [TestCase("/registry/pods/a/below")]
    [TestCase("/registry/new")]
    public async Task Write_WhereV3HasKeys_IsRefused(string path)
    {
        await PutV3Async("/registry/pods/a", "1");
        Assert.That(await PutAsync(path, "value=1"), Does.Contain(
            "shows keys of the v3 API and can only be written with it"));
    }

    [Test]
    public async Task Put_ByManyAtOnce_GivesEachAnIndexOfItsOwn()
    {
        string[] responses = await Task.WhenAll(
            Enumerable.Range(0, 300).Select(number => PutAsync($"/many/{number}", $"value={number}")));
        string[] indexes =
            [.. responses.Select(static response => response.Split("\"modifiedIndex\":")[1].Split(',')[0])];
        Assert.That(indexes, Is.Unique);
        string listed = Names(await GetAsync("/many"));
        Assert.That(
            listed.Split(' ').Skip(1),
            Is.EquivalentTo(Enumerable.Range(0, 300).Select(static number => $"/many/{number}")));
    }

    [Test]
    public async Task Value_LargerThanARequest_IsRefused()
    {
        Assert.That(
            await PutAsync("/large", $"value={new string('x', 1_000_000)}"), Does.Contain("\"action\":\"set\""));
        Assert.That(await GetAsync("/large"), Has.Length.GreaterThan(1_000_000));
        Assert.That(
            await PutAsync("/large", $"value={new string('x', 1_600_000)}"),
            Does.Contain("\"cause\":\"etcdserver: request is too large\""));
    }

    /// <summary>Each directory on the way is a node, so that the requests are much longer than their paths.</summary>
    [Test]
    public async Task Put_ByManyAtOnce_BelowManyDirectories_Succeeds()
    {
        await using TestNode node = await TestNode.StartAsync("--enable-v2", "--max-request-bytes", "200000");
        string below = string.Concat(Enumerable.Repeat("/a", 3500));
        string[] responses = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(number => PutAsync($"/{number}{below}", "value=1", node)));
        Assert.That(responses, Has.All.Contains("\"action\":\"set\""));
    }

    [Test]
    public async Task Wait_ForAChange_EndsWithIt()
    {
        using HttpResponseMessage waiting = await _http.GetAsync(
            UriOf("/wait?wait=true&recursive=true"), HttpCompletionOption.ResponseHeadersRead);
        await PutAsync("/other", "value=1");
        await PutAsync("/wait/_hidden", "value=1");
        await PutAsync("/wait/shown", "value=1");
        Assert.That(
            await waiting.Content.ReadAsStringAsync().WaitAsync(WaitTimeout),
            Does.StartWith("{\"action\":\"set\",\"node\":{\"key\":\"/wait/shown\""));
    }

    [Test]
    public async Task Stop_WhileClientsWait_EndsThem()
    {
        TestNode node = await TestNode.StartAsync("--enable-v2");
        using HttpResponseMessage waiting = await _http.GetAsync(
            new Uri(node.Uri, "/v2/keys/a?wait=true"), HttpCompletionOption.ResponseHeadersRead);
        await node.Node.StopAsync("test").WaitAsync(WaitTimeout);
        Assert.That(await waiting.Content.ReadAsStringAsync().WaitAsync(WaitTimeout), Is.Empty);
        await node.DisposeAsync();
    }

    [Test]
    public async Task Tree_AfterARestart_IsTheSame()
    {
        string directory = Directory.CreateTempSubdirectory("keelson-keys-").FullName;
        string before;
        TestNode first = await TestNode.StartInAsync(directory, "--enable-v2");
        await PutAsync("/a/b", "value=1", first);
        await PutAsync("/a/c", "value=2", first);
        before = await _http.GetStringAsync(new Uri(first.Uri, "/v2/keys/?recursive=true"));
        await first.Node.DisposeAsync();
        first.Channel.Dispose();
        await using TestNode second = await TestNode.StartInAsync(directory, "--enable-v2");
        Assert.That(
            await _http.GetStringAsync(new Uri(second.Uri, "/v2/keys/?recursive=true")), Is.EqualTo(before));
        Assert.That(
            await _http.GetStringAsync(new Uri(second.Uri, "/v2/keys/a/c?wait=true&waitIndex=1")),
            Does.Contain("\"value\":\"2\""));
        using HttpResponseMessage waiting = await _http.GetAsync(
            new Uri(second.Uri, "/v2/keys/a/c?wait=true"), HttpCompletionOption.ResponseHeadersRead);
        await PutAsync("/a/c", "value=3", second);
        Assert.That(await waiting.Content.ReadAsStringAsync().WaitAsync(WaitTimeout), Does.Contain("\"value\":\"3\""));
    }

    [Test]
    public async Task Put_AboveTheQuota_IsRefusedAndDeletionIsNot()
    {
        await using TestNode node = await TestNode.StartAsync("--enable-v2", "--quota-backend-bytes", "4000000");
        string response = "";
        for (int number = 0; number < 200 && !response.Contains("errorCode", StringComparison.Ordinal); number++)
        {
            response =
                await PutAsync($"/fill/{number}", $"value={new string('x', 500_000)}&noValueOnSuccess=true", node);
        }

        Assert.That(response, Does.Contain("\"cause\":\"etcdserver: mvcc: database space exceeded\""));
        using HttpResponseMessage deleted = await _http.DeleteAsync(new Uri(node.Uri, "/v2/keys/fill?recursive=true"));
        Assert.That(deleted.StatusCode, Is.EqualTo(HttpStatusCode.OK));
    }

    private static string Names(string response) => string.Join(' ', response.Split("\"key\":\"").Skip(1)
        .Select(static part => part.Split('"')[0]));

    private Uri UriOf(string path) => new(_node.Uri, "/v2/keys" + path);

    private async Task<string> GetAsync(string path)
    {
        using HttpResponseMessage response = await _http.GetAsync(UriOf(path));
        return await response.Content.ReadAsStringAsync();
    }

    private async Task<string> PutAsync(string path, string form, TestNode? node = null)
    {
        using var content = new StringContent(form, Encoding.UTF8, "application/x-www-form-urlencoded");
        using HttpResponseMessage response =
            await _http.PutAsync(new Uri((node ?? _node).Uri, "/v2/keys" + path), content);
        return await response.Content.ReadAsStringAsync();
    }

    private async Task PutV3Async(string key, string value) => await _node.CallAsync(
        "/etcdserverpb.KV/Put",
        new Etcd.PutRequest
        {
            Key = Google.Protobuf.ByteString.CopyFromUtf8(key),
            Value = Google.Protobuf.ByteString.CopyFromUtf8(value),
        },
        Etcd.PutResponse.Parser);
}

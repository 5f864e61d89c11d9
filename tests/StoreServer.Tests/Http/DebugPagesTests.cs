using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json;
using Keelson.Base.Codec;

namespace Keelson.StoreServer.Tests.Http;

/// <summary>What etcd tells of its process is told here in the same places.</summary>
internal sealed class DebugPagesTests
{
    [Test]
    public async Task Variables_HaveWhatEtcdsHave()
    {
        await using TestNode node = await TestNode.StartAsync(
            "--log-level", "warn", "--discovery-password", "secret", "--enable-pprof=false");
        using var variables = JsonDocument.Parse(await node.Http.GetStringAsync(new Uri(node.Uri, "/debug/vars")));
        JsonElement raft = variables.RootElement.GetProperty("raft.status");
        Assert.Multiple(() =>
        {
            Assert.That(raft.GetProperty("raftState").GetString(), Is.EqualTo("StateLeader"));
            Assert.That(raft.GetProperty("lead").GetString(), Is.EqualTo(raft.GetProperty("id").GetString()));
            Assert.That(variables.RootElement.GetProperty("memstats").GetProperty("Alloc").GetInt64(), Is.Positive);
            string words = variables.RootElement.GetProperty("cmdline").GetRawText();
            Assert.That(words, Does.Contain("--log-level=warn").And.Not.Contain("secret"));
        });
        using HttpResponseMessage profiles = await node.Http.GetAsync(new Uri(node.Uri, "/debug/pprof/"));
        Assert.That(profiles.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
    }

    [Test]
    public async Task Requests_AtTheLevelDebug_AreListedByMethodAndDuration()
    {
        await using TestNode node = await TestNode.StartAsync("--log-level", "debug");
        using var key = new StringContent("""{"key":"YQ=="}""");
        (await node.Http.PostAsync(new Uri(node.Uri, "/v3/kv/range"), key)).Dispose();
        string page = await node.Http.GetStringAsync(new Uri(node.Uri, "/debug/requests"));
        Assert.That(
            page, Does.Match(@"/etcdserverpb\.KV/Range: 0 active\n  ≥ 0(\.\d+)? s: [\d:.]+ OK after 0\.\d+ s\n"));
        Assert.That(await node.Http.GetStringAsync(new Uri(node.Uri, "/debug/events")), Does.Not.Contain("Range"));
    }

    [Test]
    public async Task Requests_AtOtherLevels_AreNotKept()
    {
        await using TestNode node = await TestNode.StartAsync("--log-level", "info");
        using HttpResponseMessage page = await node.Http.GetAsync(new Uri(node.Uri, "/debug/requests"));
        Assert.That(page.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
    }

    [TestCase("profile?seconds=1", "cpu")]
    [TestCase("goroutine", "threadcreate")]
    [TestCase("heap", "inuse_space")]
    public async Task Profile_IsOneOfPprof(string name, string type)
    {
        await using TestNode node = await TestNode.StartAsync("--enable-pprof");
        await using Stream response = await node.Http.GetStreamAsync(new Uri(node.Uri, $"/debug/pprof/{name}"));
        using var plain = new MemoryStream();
        await new GZipStream(response, CompressionMode.Decompress).CopyToAsync(plain);
        (List<string> texts, int samples, int functions) = Read(plain.ToArray());
        Assert.That(texts[..2], Is.EqualTo(["", type]));
        Assert.That(samples, Is.Positive.And.EqualTo(functions).And.EqualTo(texts.Count - 3));
    }

    private static (List<string> Texts, int Samples, int Functions) Read(ReadOnlySpan<byte> profile)
    {
        List<string> texts = [];
        int[] fields = new int[16];
        var reader = new ProtoReader(profile);
        while (reader.Next())
        {
            fields[reader.Field]++;
            if (reader.Field == 6)
            {
                texts.Add(Encoding.UTF8.GetString(reader.ReadBytes()));
            }
            else
            {
                reader.Skip();
            }
        }

        return (texts, fields[2], fields[5]);
    }
}

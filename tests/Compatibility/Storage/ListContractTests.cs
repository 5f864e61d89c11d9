using System.Text.Json.Nodes;
using static Keelson.Compatibility.Storage.ConfigMaps;

namespace Keelson.Compatibility.Storage;

/// <summary>Guarantees of lists and writes, over every type of store.</summary>
[TestFixture(StoreUnderTest.Embedded)]
[TestFixture(StoreUnderTest.Etcd)]
[Category("System")]
internal sealed class ListContractTests(string store) : StorageFixture(store, eventWindowBytes: 1 << 20)
{
    [Test]
    public async Task List_InPages_IsAsOfOneMoment()
    {
        await AddAsync("a", "b", "c", "d", "e");
        JsonNode first = await Maps.ListAsync("limit=2");
        await Maps.DeleteAsync("d");
        await AddAsync("bb");
        await Maps.SetColorAsync("c", "blue");
        JsonNode second = await Maps.ListAsync($"limit=2&continue={TokenOf(first)}");
        JsonNode last = await Maps.ListAsync($"limit=2&continue={TokenOf(second)}");
        Assert.That(new[] { first, second, last }.Select(NamesOf), Is.EqualTo(["a b", "c d", "e"]));
        Assert.That(new[] { first, second, last }.Select(VersionOf).Distinct().Count(), Is.EqualTo(1));
        Assert.That((string?)second["items"]![0]!["metadata"]!["labels"]!["color"], Is.EqualTo("red"));
        Assert.That(
            new[] { first, second, last }.Select(page => (long?)page["metadata"]!["remainingItemCount"]),
            Is.EqualTo(new long?[] { 3, 1, null }));
        Assert.That(TokenOf(last), Is.Empty);
    }

    [Test]
    public async Task Continue_AfterTheStoreForgot_OffersTheRestAsItIsNow()
    {
        await AddAsync("a", "b", "c", "d");
        string token = TokenOf(await Maps.ListAsync("limit=2"));
        await Maps.DeleteAsync("c");
        await AddAsync("aa", "e");
        await CompactAsync();
        (int code, JsonNode status) = await Maps.SendAsync(HttpMethod.Get, $"?limit=2&continue={token}");
        Assert.That((code, (string?)status["reason"]), Is.EqualTo((410, "Expired")));
        Assert.That(NamesOf(await Maps.ListAsync($"limit=5&continue={TokenOf(status)}")), Is.EqualTo("d e"));
    }

    [Test]
    public async Task List_AtAVersion_IsAsOldOrNotOlder()
    {
        await AddAsync("a", "b");
        long before = await Maps.ReadVersionAsync();
        await AddAsync("c");
        long now = await Maps.ReadVersionAsync();
        JsonNode exact = await Maps.ListAsync($"resourceVersion={before}&resourceVersionMatch=Exact");
        Assert.That((NamesOf(exact), VersionOf(exact)), Is.EqualTo(("a b", before)));
        JsonNode newer = await Maps.ListAsync($"resourceVersion={before}&resourceVersionMatch=NotOlderThan");
        Assert.That((NamesOf(newer), VersionOf(newer)), Is.EqualTo(("a b c", now)));
        Assert.That(NamesOf(await Maps.ListAsync("resourceVersion=0")), Is.EqualTo("a b c"));
    }

    [Test]
    public async Task List_OfAVersionThatIsStillToCome_IsRefusedForNow()
    {
        long now = await Maps.ReadVersionAsync();
        (int code, JsonNode status) = await Maps.SendAsync(HttpMethod.Get, $"?resourceVersion={now + 1000}");
        Assert.That((code, (string?)status["reason"]), Is.EqualTo((504, "Timeout")));
        Assert.That((string?)status["message"], Does.StartWith("Timeout: Too large resource version: "));
        Assert.That(
            (string?)status["details"]!["causes"]![0]!["reason"], Is.EqualTo("ResourceVersionTooLarge"));
    }

    [Test]
    public async Task List_WithSelectors_HasWhatWasWrittenJustBefore()
    {
        for (int round = 0; round < 30; round++)
        {
            await Maps.AddAsync($"m{round:00}", round % 3 == 0 ? "blue" : "red");
            JsonNode blue = await Maps.ListAsync("labelSelector=color%3Dblue");
            Assert.That(blue["items"]!.AsArray(), Has.Count.EqualTo((round / 3) + 1));
            JsonNode one = await Maps.ListAsync($"fieldSelector=metadata.name%3Dm{round:00}");
            Assert.That(NamesOf(one), Is.EqualTo($"m{round:00}"));
        }
    }

    [Test]
    public async Task Update_ByManyAtOnce_LosesNone()
    {
        const int Writers = 8;
        const int Rounds = 10;
        await Maps.AddAsync("counter");
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => CountAsync(Rounds)));
        (_, JsonNode counter) = await Maps.SendAsync(HttpMethod.Get, "/counter");
        Assert.That((string?)counter["data"]!["count"], Is.EqualTo($"{Writers * Rounds}"));
    }

    [Test]
    public async Task Update_OfAnOldVersion_IsAConflict()
    {
        JsonNode old = await Maps.AddAsync("a");
        await Maps.SetColorAsync("a", "blue");
        (int code, JsonNode status) = await Maps.SendAsync(HttpMethod.Put, "/a", old.ToJsonString());
        Assert.That((code, (string?)status["reason"]), Is.EqualTo((409, "Conflict")));
        Assert.That(
            (string?)status["message"],
            Is.EqualTo("Operation cannot be fulfilled on configmaps \"a\": the object has been modified; please apply "
                + "your changes to the latest version and try again"));
    }

    private static string TokenOf(JsonNode page) => (string?)page["metadata"]!["continue"] ?? "";

    private async Task AddAsync(params string[] names)
    {
        foreach (string name in names)
        {
            await Maps.AddAsync(name);
        }
    }

    /// <summary>Increments a counter as clients do: read, modify, write, and retry on a conflict.</summary>
    private async Task CountAsync(int rounds)
    {
        for (int done = 0; done < rounds;)
        {
            (_, JsonNode counter) = await Maps.SendAsync(HttpMethod.Get, "/counter");
            int count = int.Parse((string?)counter["data"]?["count"] ?? "0", CultureInfo.InvariantCulture);
            counter["data"] = new JsonObject { ["count"] = $"{count + 1}" };
            (int code, JsonNode response) = await Maps.SendAsync(HttpMethod.Put, "/counter", counter.ToJsonString());
            Assert.That(code, Is.AnyOf(200, 409), response.ToJsonString());
            done += code == 200 ? 1 : 0;
        }
    }
}

using System.Text;
using Keelson.Bench.Scale.Clients;
using Keelson.Bench.Scale.Wire;

namespace Keelson.Bench.Scale.Tests;

[Parallelizable(ParallelScope.All)]
public sealed class WatchLoopTests
{
    private const string FirstList = "limit=500&resourceVersion=0";
    private const string WatchFrom = "watch=true&allowWatchBookmarks=true&resourceVersion=";

    private static readonly (int, string) Listed = (200, """{"metadata":{"resourceVersion":"5"},"items":[]}""");

    [Test]
    public Task List_InPages_ReadsAllBeforeTheWatch() => ExpectAsync(
        [(200, """{"metadata":{"resourceVersion":"5","continue":"next"},"items":[]}"""), Listed],
        [FirstList, "limit=500&continue=next", WatchFrom + 5]);

    [Test]
    public Task Watch_EndedAndThenThrottled_ResumesAtItsBookmark() => ExpectAsync(
        [Listed, Event("BOOKMARK", """{"metadata":{"resourceVersion":"9"}}"""), (429, "")],
        [FirstList, WatchFrom + 5, WatchFrom + 9, WatchFrom + 9]);

    [Test]
    public Task Watch_Expired_ListsAtItsVersionAndThenAtTheNewest() => ExpectAsync(
        [Listed, Event("ERROR", """{"code":410}"""), (410, "")],
        [FirstList, WatchFrom + 5, "limit=0&resourceVersion=5", "limit=500"]);

    private static (int, string) Event(string type, string value) =>
        (200, $$"""{"type":"{{type}}","object":{{value}} }""" + "\n");

    private static async Task ExpectAsync((int Code, string Body)[] responses, string[] queries)
    {
        using ScriptedServer server = new(responses);
        using ApiSession session = new(server, WireFormat.Json, new Traffic());

        await Assert.ThatAsync(
            () => new WatchLoop(session, "/api/v1/pods").RunAsync(CancellationToken.None),
            Throws.TypeOf<HttpRequestException>());
        Assert.That(server.Queries, Is.EqualTo(queries));
    }

    /// <summary>After its script it responds with 400, which ends the loop.</summary>
    private sealed class ScriptedServer((int Code, string Body)[] responses) : IExchanger
    {
        public List<string> Queries { get; } = [];

        public void Send(Exchange exchange)
        {
            (exchange.Code, string body) = Queries.Count < responses.Length ? responses[Queries.Count] : (400, "");
            Queries.Add(exchange.Path.Split('?')[1].Split("&timeoutSeconds")[0]);
            foreach (char[] part in body.Chunk(7))
            {
                Encoding.UTF8.GetBytes(part, exchange.Body);
                exchange.Progress?.Invoke(exchange);
            }

            exchange.End();
        }

        public void Cancel(Exchange exchange)
        {
        }

        public void Dispose()
        {
        }
    }
}

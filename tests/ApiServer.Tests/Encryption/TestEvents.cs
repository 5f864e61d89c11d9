using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Encryption;

internal static class TestEvents
{
    /// <summary>"TYPE name" for the first events of a watch, or "ERROR message".</summary>
    public static async Task<List<string>> ReadEventsAsync(this TestApiServer server, string pathAndQuery, int count)
    {
        using var lines =
            new StreamReader(await server.Admin.GetStreamAsync($"{pathAndQuery}&watch=1&timeoutSeconds=20"));
        List<string> events = [];
        while (events.Count < count && await lines.ReadLineAsync() is { } line)
        {
            JsonNode happened = JsonNode.Parse(line)!;
            JsonNode value = happened["object"]!;
            events.Add($"{happened["type"]} {value["metadata"]!["name"] ?? value["message"]}");
        }

        return events;
    }
}

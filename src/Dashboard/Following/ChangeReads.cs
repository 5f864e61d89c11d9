using System.Text.Json;
using Keelson.Client.Connections;
using Keelson.Client.History;

namespace Keelson.Dashboard.Following;

/// <summary>Reads the change log.</summary>
internal sealed class ChangeReads(HttpConnection server)
{
    private const int PagesMax = 10;
    private const string PageSize = "200";

    /// <summary>
    /// Reads whole pages until enough changes match. The result's token leads on from there, also if it stops early.
    /// </summary>
    /// <param name="space">Empty for all namespaces.</param>
    public async Task<ChangeList> SearchAsync(
        string space, Dictionary<string, string> query, Func<ChangeEntry, bool> matches, int enough,
        CancellationToken cancellation)
    {
        List<ChangeEntry> found = [];
        query.TryAdd("limit", PageSize);
        for (int pages = 1; ; pages++)
        {
            string text =
                string.Join('&', query.Select(static each => $"{each.Key}={Uri.EscapeDataString(each.Value)}"));
            using HttpResponseMessage response =
                await server.OpenAsync($"{ChangeList.PathOf(space)}?{text}", cancellation);
            ChangeList? page = JsonSerializer.Deserialize(
                await response.Content.ReadAsByteArrayAsync(cancellation), HistoryJson.Default.ChangeList);
            found.AddRange((page?.Items ?? throw new JsonException()).Where(matches));
            if (page.Continue is null || found.Count >= enough || pages == PagesMax)
            {
                return page with { Items = found };
            }

            query["continue"] = page.Continue;
        }
    }
}

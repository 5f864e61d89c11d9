using System.Text.Json;
using Keelson.Client.History;
using Keelson.Dashboard.Following;
using Keelson.Dashboard.Verdicts;
using Microsoft.AspNetCore.Http;

namespace Keelson.Dashboard.Serving;

/// <summary>What the page asks of the change log beyond a list: a search, a failure's cause, and a way back.</summary>
internal sealed class HistoryReads(ChangeReads changes, ClusterRecord record, UndoCommand undo)
{
    private const int MatchesWanted = 50;

    /// <summary>The JSON; null if the request is for something else.</summary>
    public async Task<byte[]?> AnswerAsync(HttpRequest request, CancellationToken cancellation)
    {
        string Given(string name) => request.Query[name].ToString();
        Dictionary<string, string> Pass(params string[] names) => names.ToDictionary(static name => name, Given);

        switch (request.Path.Value)
        {
            case "/api/changes" when Given("q").Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, ..] words:
                ChangeList found = await changes.SearchAsync(
                    Given("namespace"), Pass("controllers", "continue"), change => Matches(change, words),
                    MatchesWanted, cancellation);
                return JsonSerializer.SerializeToUtf8Bytes(found, HistoryJson.Default.ChangeList);
            case "/api/undo":
                ChangeList last = await changes.SearchAsync(
                    Given("namespace"), new(Pass("resource", "name")) { ["limit"] = "1" }, static _ => true, 1,
                    cancellation);
                var advice = UndoAdvice.Of(last.Items is [var newest, ..] ? newest : null, Given("at"), undo);
                return JsonSerializer.SerializeToUtf8Bytes(advice, ViewJson.Default.UndoAdvice);
            case "/api/suspects":
                return JsonSerializer.SerializeToUtf8Bytes(
                    await SuspectAsync(Given("id"), cancellation), ViewJson.Default.Suspicion);
            default:
                return null;
        }
    }

    private static bool Matches(ChangeEntry change, string[] words)
    {
        string text = $"{change.User} {change.Action} {change.Kind} {change.Resource} {change.Namespace}/{change.Name}";
        return words.All(word => text.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    private async Task<Suspicion> SuspectAsync(string id, CancellationToken cancellation)
    {
        KnownObjects known = record.Copy();
        if (known.Find(id) is not { } row || Suspects.For(known, row) is not { } suspects)
        {
            return new([], null);
        }

        string until = suspects.Until.UtcDateTime.ToString("O", System.Globalization.CultureInfo.InvariantCulture);
        ChangeList[] lists = await Task.WhenAll(
            from each in suspects.Objects
            let parts = each.Split('/')
            let query = new Dictionary<string, string>
            {
                ["resource"] = parts[0],
                ["name"] = parts[2],
                ["until"] = until,
                ["limit"] = "50",
            }
            select changes.SearchAsync(parts[1], query, static _ => true, 1, cancellation));
        return suspects.Choose(lists.SelectMany(static list => list.Items));
    }
}

using System.Net.Http.Headers;
using System.Text.Json;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Client.History;
using Keelson.Hosting.Text;

namespace Keelson.Tools.Changes;

/// <summary>
/// Reads the change log from an API server and prints it. Remarks go to stderr, so that pipes stay clean.
/// </summary>
internal sealed class ChangeLogPrinter(
    HttpConnection server, ChangeLogRequest request, ChangeText text, TextWriter output, TextWriter remarks)
{
    private const string UnknownPath = "the server could not find the requested resource";
    private const string Namespaces = "namespaces";

    private readonly List<string[]> _rows = [];
    private ChangeEntry? _newest;
    private int _count;

    private bool HasNamespaces => request.Namespace.Length == 0;

    /// <exception cref="IOException">The server refuses, or keeps no change log.</exception>
    public async Task RunAsync()
    {
        try
        {
            if (request.At is null)
            {
                await ListAsync();
            }
            else if (request.Name.Length == 0)
            {
                await PrintNamespaceAsync();
            }
            else
            {
                await PrintObjectAsync();
            }
        }
        catch (ApiException exception)
        {
            throw new IOException(Explain(exception), exception);
        }
        catch (JsonException exception)
        {
            throw new IOException($"the API server's response is not of a history: {exception.Message}", exception);
        }
    }

    private static string Explain(ApiException exception) =>
        exception is { Code: 404, Reason: "" } or { Status.Message: UnknownPath }
            ? "this API server has no history: it is not Keelson's, or an older release"
            : TerminalText.Escape(exception.Message);

    private async Task PrintObjectAsync()
    {
        // The server escapes control characters in both formats.
        using HttpResponseMessage response = await server.OpenAsync(request.PathOf(null, 0), CancellationToken.None);
        foreach (WarningHeaderValue warning in response.Headers.Warning)
        {
            await RemarkAsync($"Warning: {warning.Text.Trim('"')}");
        }

        await output.WriteAsync(await response.Content.ReadAsStringAsync() + (request.Format == "json" ? "\n" : ""));
    }

    private async Task PrintNamespaceAsync()
    {
        HashSet<string> warned = [];
        PastPage? page = null;
        do
        {
            using HttpResponseMessage response =
                await server.OpenAsync(request.PathOf(page?.Continue, 0), CancellationToken.None);
            page = JsonSerializer.Deserialize(
                await response.Content.ReadAsByteArrayAsync(), HistoryJson.Default.PastPage);
            foreach (string document in page?.Documents ?? throw new JsonException("it has no documents"))
            {
                string separator = _count++ > 0 ? "---\n" : "";
                await output.WriteAsync(request.Format == "json" ? $"{document}\n" : separator + document);
            }

            foreach (string remark in page.Omitted.Select(static what => $"Not printed: {what}")
                .Concat(page.Warnings.Where(warned.Add).Select(static warning => $"Warning: {warning}")))
            {
                await RemarkAsync(remark);
            }
        }
        while (page.Continue is not null);

        if (_count == 0)
        {
            await RemarkAsync($"There is nothing to print of the namespace {request.Namespace} at that time.");
        }
    }

    private async Task ListAsync()
    {
        ChangeList? page = null;
        do
        {
            using HttpResponseMessage response =
                await server.OpenAsync(request.PathOf(page?.Continue, _count), CancellationToken.None);
            page = JsonSerializer.Deserialize(
                await response.Content.ReadAsByteArrayAsync(), HistoryJson.Default.ChangeList);
            foreach (ChangeEntry change in page?.Items ?? throw new JsonException("it has no items"))
            {
                await PrintAsync(change);
                (_newest, _count) = (_newest ?? change, _count + 1);
            }
        }
        while (page.Continue is not null && (request.Limit == 0 || _count < request.Limit));

        string[] header = ChangeText.HeaderOf(HasNamespaces);
        foreach (string line in _rows.Count == 0 ? [] : TextColumns.Align([header, .. _rows]))
        {
            await output.WriteLineAsync(line);
        }

        foreach (string remark in RemarksOn(page))
        {
            await RemarkAsync(remark);
        }
    }

    private async Task PrintAsync(ChangeEntry change)
    {
        if (request.Format == "json")
        {
            await output.WriteLineAsync(JsonSerializer.Serialize(change, HistoryJson.Default.ChangeEntry));
        }
        else if (request is { Format: "diff" } or { Format: "", Name.Length: > 0 })
        {
            await output.WriteLineAsync((_count > 0 ? "\n" : "") + string.Join('\n', text.LinesOf(change)));
        }
        else
        {
            _rows.Add(text.RowOf(change, HasNamespaces));
        }
    }

    private IEnumerable<string> RemarksOn(ChangeList last)
    {
        if (last.Continue is not null)
        {
            yield return "There may be older changes: --limit 0 lists all.";
        }
        else if (_count == 0 || request.Since < last.CompleteSince)
        {
            string none = _count > 0 ? ""
                : HasNamespaces ? "No changes found. "
                : $"No changes found in the namespace {request.Namespace}. ";
            yield return $"{none}The history is complete from {text.TimeOf(last.CompleteSince)} on.";
        }

        if (_newest is { RestoreAt: { } at } gone && (request.Name.Length > 0 || gone.Resource == Namespaces))
        {
            yield return $"To bring it back: {request.Undo.Write(gone.Resource, gone.Namespace, gone.Name, at)}";
        }

        if (last.Note is { } note)
        {
            yield return $"Note: {note}.";
        }
    }

    private Task RemarkAsync(string remark) => remarks.WriteLineAsync(TerminalText.Escape(remark));
}

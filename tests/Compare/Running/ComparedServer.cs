using System.Net;
using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>An administrator's connection. A response is JSON with a code, a type, warnings and a body.</summary>
internal sealed class ComparedServer(HttpMessageInvoker http, Uri address)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    /// <summary>Creates the namespace of all cases.</summary>
    public async Task PrepareAsync()
    {
        static JsonObject Named(string name) => new() { ["metadata"] = new JsonObject { ["name"] = name } };
        await SendAsync(new Step("POST", "/api/v1/namespaces", Named(Step.Namespace)));
        await SendAsync(new Step("POST", $"/api/v1/namespaces/{Step.Namespace}/serviceaccounts", Named("default")));
    }

    /// <param name="step">The request.</param>
    /// <param name="lastUid">For a watch: it ends with the first event of this object.</param>
    public async Task<JsonNode> SendAsync(Step step, string? lastUid = null)
    {
        using var deadline = new CancellationTokenSource(Patience);
        using var request = new HttpRequestMessage(new HttpMethod(step.Method), new Uri(address, step.Path))
        {
            Version = HttpVersion.Version20,
            Content = step.Body is null ? null : Encodings.Encode(step.Body.Text(), step.ContentType),
        };
        request.Headers.TryAddWithoutValidation("Accept", step.Accept);
        request.Headers.TryAddWithoutValidation("User-Agent", "compare");
        try
        {
            using HttpResponseMessage response = http is HttpClient client
                ? await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, deadline.Token)
                : await http.SendAsync(request, deadline.Token);
            string? type = response.Content.Headers.ContentType?.MediaType;
            response.Headers.NonValidated.TryGetValues("Warning", out var warnings);
            return new JsonObject
            {
                ["code"] = (int)response.StatusCode,
                ["type"] = type,
                ["warnings"] = new JsonArray([.. warnings.Select(static text => (JsonNode)text)]),
                ["body"] = lastUid is not null && response.IsSuccessStatusCode
                    ? await ReadEventsAsync(response.Content, lastUid, deadline.Token)
                    : JsonNode.Parse(
                        Encodings.Decode(await response.Content.ReadAsByteArrayAsync(deadline.Token), type)),
            };
        }
        catch (Exception failure) when (failure is OperationCanceledException or Objects.Json.ObjectFormatException
            or System.Text.Json.JsonException or HttpRequestException { InnerException: HttpProtocolException })
        {
            return new JsonObject { ["code"] = 0, ["body"] = new JsonObject { ["message"] = failure.Message } };
        }
    }

    /// <summary>Reads until the response meets a condition.</summary>
    public async Task<JsonNode> AwaitAsync(string path, Func<JsonNode, bool> isDone)
    {
        long began = TimeProvider.System.GetTimestamp();
        for (int delay = 2; ; delay = Math.Min(2 * delay, 200))
        {
            JsonNode response = await SendAsync(new Step("GET", path));
            if (isDone(response))
            {
                return response;
            }

            if (TimeProvider.System.GetElapsedTime(began) > Patience)
            {
                throw new TimeoutException($"{new Uri(address, path)} still gives {response.Text()}");
            }

            await Task.Delay(delay);
        }
    }

    private static async Task<JsonNode> ReadEventsAsync(HttpContent content, string uid, CancellationToken cancellation)
    {
        JsonArray events = [];
        await foreach (string text in Encodings.ReadEventsAsync(content, cancellation))
        {
            if (text.Contains(uid, StringComparison.Ordinal))
            {
                break;
            }

            events.Add(JsonNode.Parse(text));
        }

        return events;
    }
}

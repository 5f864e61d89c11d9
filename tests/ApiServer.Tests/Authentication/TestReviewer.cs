using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Plays the webhooks that answer reviews, without a socket.</summary>
internal sealed class TestReviewer : HttpMessageHandler
{
    public ConcurrentQueue<JsonNode> Reviews { get; } = new();

    /// <summary>
    /// The status for a spec. A number is an HTTP error that repeats the review, and null is no response at all.
    /// </summary>
    public Func<JsonNode, string?> Response { get; set; } = static _ => "{}";

    public (Uri Url, HttpMessageHandler Handler) Connect(string kubeconfig) =>
        (new Uri("https://hook.invalid/review?key=treasure"), this);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string text = await request.Content!.ReadAsStringAsync(cancellationToken);
        JsonNode review = JsonNode.Parse(text)!;
        Reviews.Enqueue(review);
        string status = Response(review["spec"]!)
            ?? await new TaskCompletionSource<string>().Task.WaitAsync(cancellationToken);
        return int.TryParse(status, out int code)
            ? new HttpResponseMessage((HttpStatusCode)code) { Content = new StringContent(text) }
            : new HttpResponseMessage { Content = new StringContent($"{{\"status\":{status}}}") };
    }
}

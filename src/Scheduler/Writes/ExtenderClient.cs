using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Client.Connections;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Writes;

/// <summary>Calls one extender (kube-scheduler, extender/v1/types.go; scheduler, extender.go).</summary>
internal sealed class ExtenderClient(Extender extender, TimeProvider time) : IDisposable
{
    /// <summary>An extender without a node cache sends back the nodes that it was given.</summary>
    private const int ResponseBytesMax = 128 << 20;

    /// <summary>An extender scores from 0 to 10, and the scheduler from 0 to 100.</summary>
    private const int ScoreScale = 10;

    /// <summary>Go matches the names of fields in any case, and extenders rely on it.</summary>
    private static readonly JsonNodeOptions AnyCase = new() { PropertyNameCaseInsensitive = true };

    private readonly HttpClient _http = new(ServerConnector.PrepareHandlers(extender.Access, time)(extender.Access))
    {
        Timeout = extender.Timeout,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    public Extender Extender => extender;

    /// <summary>Whether the call failed, or its response had another form than expected.</summary>
    public static bool IsFailure(Exception exception) => exception is SchedulingException or HttpRequestException
        or IOException or JsonException or InvalidOperationException or FormatException or ArgumentException
        or OperationCanceledException;

    public async Task FilterAsync(Pod pod, ExtenderExchange asked, CancellationToken cancellation)
    {
        JsonNode? result = RequireNoError(await PostAsync(extender.FilterVerb, ArgumentsOf(pod, asked), cancellation));
        IEnumerable<JsonNode?> accepted = extender.HasNodeCache && result?["NodeNames"] is JsonArray names ? names
            : (result?["Nodes"]?["items"]?.AsArray() ?? []).Select(static node => node?["metadata"]?["name"]);
        HashSet<string?> kept = [.. accepted.Select(static name => (string?)name)];
        foreach ((string field, bool isResolvable) in new[]
        {
            ("FailedNodes", true),
            ("FailedAndUnresolvableNodes", false),
        })
        {
            foreach ((string node, JsonNode? reason) in result?[field]?.AsObject() ?? [])
            {
                asked.Refusals[node] = ((string?)reason ?? "", isResolvable);
            }
        }

        asked.Nodes.RemoveAll(node => !kept.Contains(node.Metadata.Name));
    }

    public async Task PrioritizeAsync(Pod pod, ExtenderExchange asked, CancellationToken cancellation)
    {
        JsonNode? result = await PostAsync(extender.PrioritizeVerb, ArgumentsOf(pod, asked), cancellation);
        foreach (JsonNode? entry in result?.AsArray() ?? [])
        {
            string node = (string?)entry?["Host"] ?? "";
            long score = (int?)entry?["Score"] ?? 0;
            asked.Scores[node] = asked.Scores.GetValueOrDefault(node) + (score * extender.Weight * ScoreScale);
        }
    }

    public async Task PreemptAsync(Pod pod, ExtenderExchange asked, CancellationToken cancellation)
    {
        var victims =
            new JsonObject(asked.Victims!.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)new JsonObject
            {
                ["Pods"] = new JsonArray([.. entry.Value.Pods.Select(VictimOf)]),
                ["NumPDBViolations"] = entry.Value.Violations,
            })));
        var arguments = new JsonObject
        {
            ["Pod"] = JsonOf(pod),
            [extender.HasNodeCache ? "NodeNameToMetaVictims" : "NodeNameToVictims"] = victims,
        };
        JsonNode? result = await PostAsync(extender.PreemptVerb, arguments, cancellation);
        asked.Victims = (result?["NodeNameToMetaVictims"]?.AsObject() ?? []).ToDictionary(
            static entry => entry.Key,
            entry => (
                (entry.Value?["Pods"]?.AsArray() ?? []).Select(victim => Find(entry.Key, (string?)victim?["UID"]))
                    .ToArray(),
                (int?)entry.Value?["NumPDBViolations"] ?? 0));

        Pod Find(string node, string? uid) => asked.FindPod(node, uid ?? "") ?? throw new SchedulingException(
            $"extender: {extender.Access.Server} claims to preempt pod (UID: {uid}) on node: {node}, but the pod "
            + "is not "
            + "found on that node");
    }

    public async Task BindAsync(Pod pod, string node)
    {
        var arguments = new JsonObject
        {
            ["PodName"] = pod.Metadata.Name,
            ["PodNamespace"] = pod.Metadata.Namespace,
            ["PodUID"] = pod.Metadata.Uid,
            ["Node"] = node,
        };
        RequireNoError(await PostAsync(extender.BindVerb, arguments, CancellationToken.None));
    }

    public void Dispose() => _http.Dispose();

    private static JsonNode? JsonOf(KubernetesObject value) => JsonNode.Parse(ObjectJson.ToBytes(value));

    private static JsonNode? RequireNoError(JsonNode? result) =>
        (string?)result?["Error"] is [_, ..] error ? throw new SchedulingException(error) : result;

    private JsonNode? VictimOf(Pod pod) =>
        extender.HasNodeCache ? new JsonObject { ["UID"] = pod.Metadata.Uid } : JsonOf(pod);

    private JsonObject ArgumentsOf(Pod pod, ExtenderExchange asked) => new()
    {
        ["Pod"] = JsonOf(pod),
        ["Nodes"] = extender.HasNodeCache ? null
            : new JsonObject { ["items"] = new JsonArray([.. asked.Nodes.Select(JsonOf)]) },
        ["NodeNames"] = !extender.HasNodeCache ? null
            : new JsonArray([.. asked.Nodes.Select(static node => (JsonNode)node.Metadata.Name)]),
    };

    private async Task<JsonNode?> PostAsync(string verb, JsonObject arguments, CancellationToken cancellation)
    {
        var address = new Uri($"{extender.Access.Server.AbsoluteUri.TrimEnd('/')}/{verb}");
        using var content = new StringContent(
            arguments.ToJsonString(), new System.Net.Http.Headers.MediaTypeHeaderValue("application/json"));
        using HttpResponseMessage response = await _http.PostAsync(address, content, cancellation);
        return response.StatusCode == System.Net.HttpStatusCode.OK
            ? JsonNode.Parse(await response.Content.ReadAsByteArrayAsync(cancellation), AnyCase)
            : throw new SchedulingException(
                $"failed {verb} with extender at URL {address}, code {(int)response.StatusCode}");
    }
}

using System.Text;
using System.Text.Json.Nodes;
using Keelson.Client;

namespace Keelson.NodeAgent.Context;

/// <summary>The object of the agent's node, as the API server had it last.</summary>
internal sealed class OwnNode(ApiClient client, string name)
{
    private Node _latest = new();

    /// <summary>At most as old as the last report.</summary>
    public Node Latest
    {
        get => Volatile.Read(ref _latest);
        set => Volatile.Write(ref _latest, value);
    }

    /// <summary>
    /// The API server serves 1.36 or later: before that, it drops the features that the node declares.
    /// </summary>
    public bool KeepsNewFields => Latest.Status.DeclaredFeatures is not null;

    public async Task<Node> ReadAsync(CancellationToken cancellation) =>
        Latest = await client.GetAsync<Node>("", name, cancellation);

    /// <summary>A null value removes the annotation.</summary>
    public Task AnnotateAsync(string key, string? value, CancellationToken cancellation) =>
        AnnotateAsync(new JsonObject { [key] = value }, cancellation);

    public async Task AnnotateAsync(JsonObject annotations, CancellationToken cancellation)
    {
        byte[] patch = Encoding.UTF8.GetBytes($$"""{"metadata":{"annotations":{{annotations}} } }""");
        await client.PatchAsync(new Node { Metadata = { Name = name } }, patch, PatchType.Merge, cancellation);
    }
}

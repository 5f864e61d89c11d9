using Keelson.Client.Events;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.World;

/// <summary>Stores nothing, and refuses some requests, as a quota or a webhook would.</summary>
/// <param name="refuses">Gets a request as "Delete a".</param>
internal sealed class RefusingServer(Func<string, bool> refuses) : IApiConnection
{
    private readonly List<string> _requests = [];

    public IReadOnlyList<UndecodableObject> Undecodable { get; init; } = [];

    /// <summary>The requests that a plan leads to if those that begin with one of some texts are refused.</summary>
    public static async Task<IReadOnlyList<string>> RequestsOfAsync(Plan plan, params string[] refused)
    {
        var server = new RefusingServer(
            request => Array.Exists(refused, start => request.StartsWith(start, StringComparison.Ordinal)));
        await RunAsync(new ApiClient(server), plan);
        return server._requests;
    }

    /// <summary>Carries a plan out at any server.</summary>
    public static async Task<Outcome> RunAsync(ApiClient client, Plan plan)
    {
        await using var recorder = new EventRecorder(
            client, new EventSource { Component = "test" }, TimeProvider.System, NullLogger.Instance);
        return await new PlanExecutor(client, recorder).RunAsync(plan, [], CancellationToken.None);
    }

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        if (request.Kind == Event.Definition)
        {
            return Task.FromResult(request.Body ?? new Status());
        }

        var body = request.Body as KubernetesObject;
        string name = body is null ? request.Name
            : body.Metadata.Name.Length > 0 ? body.Metadata.Name
            : body.Metadata.GenerateName;
        string text = $"{request.Verb} {name}";
        _requests.Add(text);
        return refuses(text) ? throw new ApiException(new Status { Reason = "Forbidden", Message = text })
            : request.Verb == ApiVerb.Get ? throw new ApiException(new Status { Reason = "NotFound" })
            : Task.FromResult<ApiDocument>(body ?? new Pod());
    }

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        Task.FromResult(new ObjectList<KubernetesObject>(new ListMeta(), []) { Undecodable = Undecodable });

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => throw new NotSupportedException();
}

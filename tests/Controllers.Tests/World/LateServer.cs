using System.Runtime.CompilerServices;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>Stores pods at once, but tells watches of them late, as a busy server does. May refuse writes.</summary>
internal sealed class LateServer(TimeProvider time) : IApiConnection
{
    private readonly Lock _lock = new();
    private readonly List<Pod> _pods = [];
    private int _version = 10;

    public TimeSpan WatchDelay { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The reason to refuse the n-th request, which counts from 0; null to accept it.</summary>
    public Func<int, Status?> Refuse { get; init; } = static _ => null;

    /// <summary>The response to the first request is lost, though not the request.</summary>
    public bool LosesFirstResponse { get; init; }

    /// <summary>Called when a pod has been stored, and before the response.</summary>
    public Action Stored { get; init; } = static () => { };

    /// <summary>Somebody deletes the first pod before a watch tells of it.</summary>
    public bool LosesFirstPod { get; init; }

    /// <summary>Without events, which are nobody's business here.</summary>
    public List<ApiRequest> Requests { get; } = [];

    public IReadOnlyList<Pod> Pods => _pods;

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        await Task.Yield();
        // Outside the simulator, the requests of a batch continue on several threads.
        lock (_lock)
        {
            return Respond(request, cancellation);
        }
    }

    /// <summary>Only questions for a single object may be refused: the others fill caches.</summary>
    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        request.Options.Limit == 1 && Refuse(Requests.Count) is { } refusal
            ? throw new ApiException(refusal)
            : Task.FromResult(
                new ObjectList<KubernetesObject>(new ListMeta { ResourceVersion = $"{_version}" }, []));

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (int told = 0; ;)
        {
            await Task.Delay(WatchDelay, time, cancellation);
            for (; told < _pods.Count && request.Kind == Pod.Definition; told++)
            {
                yield return new WatchEvent<KubernetesObject>(WatchEventType.Added, _pods[told].Clone());
            }

            var mark = new Pod();
            mark.Metadata.ResourceVersion = $"{_version}";
            yield return new WatchEvent<KubernetesObject>(WatchEventType.Bookmark, mark);
        }
    }

    private ApiDocument Respond(ApiRequest request, CancellationToken cancellation)
    {
        if (request.Kind == Event.Definition)
        {
            return request.Body ?? new Status();
        }

        int number = Requests.Count;
        Requests.Add(request);
        if (Refuse(number) is { } refusal)
        {
            throw new ApiException(refusal);
        }

        if (request.Verb != ApiVerb.Create)
        {
            return request.Body is KubernetesObject body ? body.Clone() : new Status();
        }

        var pod = (Pod)request.Body!.Clone();
        pod.Metadata.ResourceVersion = $"{++_version}";
        pod.Metadata.Uid = pod.Metadata.Name = $"pod-{_version}";
        if (LosesFirstPod && number == 0)
        {
            return pod;
        }

        _pods.Add(pod);
        Stored();
        cancellation.ThrowIfCancellationRequested();
        return LosesFirstResponse && number == 0 ? throw new IOException("the connection broke") : pod.Clone();
    }
}

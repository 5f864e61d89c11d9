using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <summary>Streams the changes of a collection, beginning at a version.</summary>
internal sealed class ResourceWatchHandler(ObjectStorage storage, Cacher cacher) : IResourceHandler
{
    /// <summary>By default a watch ends after 30 to 60 minutes, so that clients spread over the servers.</summary>
    private const int SecondsMin = 1800;

    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<ListParameters> parameters = ListParameters.Read(call, kind.Description);
        if (!parameters.IsOK)
        {
            return parameters.Error;
        }

        // A watch may begin at a future version. But initial events must be as new as the version that the client has
        // seen elsewhere.
        StatusError? timedOut = parameters.Value is { SendsInitialEvents: true, Version.Value: > 0 }
            ? await RevisionWait.WaitAsync(cacher, parameters.Value.Version, call.Cancellation)
            : null;
        long seconds = parameters.Value.TimeoutSeconds != 0
            ? parameters.Value.TimeoutSeconds
            : SecondsMin + Random.Shared.Next(SecondsMin);
        var source = new WatchSource(storage, cacher, kind, call, parameters.Value.Selection);
        return new WatchResponse(source, call, parameters.Value)
        {
            EndsAt = cacher.Now + (seconds * 1000),
            Failure = timedOut,
        };
    }
}

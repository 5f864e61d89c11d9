using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Handlers.OpenApi;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>Probes the pods of an aggregated server, and reads what they serve.</summary>
internal static class RemoteCheck
{
    /// <summary>Adapters of custom metrics list each metric.</summary>
    private const int DocumentBytesMax = 16 << 20;

    /// <summary>Upstream also sends five probes.</summary>
    private const int PodsMax = 5;

    private const string Index = "/openapi/v3";
    private const string HashQuery = "?hash=";

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private static readonly UserInfo Checker = new("system:kube-aggregator", [UserInfo.Masters]);

    /// <param name="route">Has all endpoints that might respond.</param>
    /// <param name="known">As the last check found it.</param>
    /// <returns>The route without the endpoints that failed, and the condition.</returns>
    public static async Task<(RemoteRoute Route, Availability Availability)> RunAsync(
        APIServiceSpec spec, RemoteRoute route, ServedGroupVersion known, TimeProvider time, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(ResponseTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        Reply[] replies =
            await Task.WhenAll(
                route.Authorities.Take(PodsMax).Select(authority => ProbeAsync(route, authority, linked.Token)));
        stop.ThrowIfCancellationRequested();
        if (Array.Find(replies, static reply => reply.List is not null) is not { } good)
        {
            return (route with { Authorities = [] }, Availability.Failed("FailedDiscoveryCheck", replies[0].Error));
        }

        IEnumerable<PodAuthority> failed =
            replies.Where(static reply => reply.List is null).Select(static reply => reply.Authority);
        ServedGroupVersion version = await AddOpenApiAsync(
            RemoteResources.Of(spec, good.List), known, path => ReadAsync(route.At(good.Authority, path), time, stop));
        return (
            route with { Version = version, Authorities = [.. route.Authorities.Except(failed)] }, Availability.Passed);
    }

    /// <summary>OpenAPI 2 is large, so it is not read again while the hash of OpenAPI 3 stays the same.</summary>
    private static async Task<ServedGroupVersion> AddOpenApiAsync(
        ServedGroupVersion version, ServedGroupVersion known, Func<string, Task<DocumentNode?>> read)
    {
        string? link = LinkIn(await read(Index), version);
        bool isKnown = known.RemoteSwagger is not null && link == known.RemoteOpenApi
            && link?.Contains(HashQuery, StringComparison.Ordinal) == true;
        return version with
        {
            RemoteOpenApi = link,
            RemoteSwagger = isKnown ? known.RemoteSwagger
                : await read("/openapi/v2") is { } document ? AggregatedSwagger.Extract(document, version)
                : null,
        };
    }

    /// <summary>
    /// Null if the server has no document for the version. Only the hash is taken from the server's link; the rest is
    /// not trusted.
    /// </summary>
    private static string? LinkIn(DocumentNode? index, ServedGroupVersion version)
    {
        DocumentNode? found = ((string[])["paths", version.Path, "serverRelativeURL"])
            .Aggregate(index, static (node, name) => (node as DocumentObject)?.Find(name));
        return (found as DocumentScalar)?.Text.Split(HashQuery) switch
        {
            null => null,
            [_, var hash] => $"{Index}/{version.Path}{HashQuery}{Uri.EscapeDataString(hash)}",
            _ => $"{Index}/{version.Path}",
        };
    }

    /// <summary>Null if there is no JSON to be had.</summary>
    private static async Task<DocumentNode?> ReadAsync(Backend backend, TimeProvider time, CancellationToken stop)
    {
        // A timeout of its own: a silent pod has used up that of the probes.
        using var limit = new CancellationTokenSource(ResponseTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        try
        {
            return DocumentNode.Parse(await backend.ReadAsync(DocumentBytesMax, Checker, linked.Token));
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or ObjectFormatException or OperationCanceledException)
        {
            return null;
        }
    }

    private static async Task<Reply> ProbeAsync(
        RemoteRoute route, PodAuthority authority, CancellationToken cancellation)
    {
        string path = $"/{route.Version.Path}";
        try
        {
            byte[] document = await route.At(authority, path).ReadAsync(DocumentBytesMax, Checker, cancellation);
            return new Reply(authority, (APIResourceList)ObjectJson.Read(APIResourceList.Definition, document), "");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or ObjectFormatException
            or OperationCanceledException or UriFormatException)
        {
            string why = exception is OperationCanceledException
                ? $"no response within {ResponseTimeout.TotalSeconds} seconds"
                : exception.GetBaseException().Message;
            return new Reply(authority, null, $"failing or missing response from https://{authority}{path}: {why}");
        }
    }

    private sealed record Reply(PodAuthority Authority, APIResourceList? List, string Error);
}

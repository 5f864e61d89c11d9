using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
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

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private static readonly UserInfo Checker = new("system:kube-aggregator", [UserInfo.Masters]);

    /// <param name="route">Has all endpoints that might respond.</param>
    /// <returns>The route without the endpoints that failed, and the condition.</returns>
    public static async Task<(RemoteRoute Route, Availability Availability)> RunAsync(
        APIServiceSpec spec, RemoteRoute route, TimeProvider time, CancellationToken stop)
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

        IEnumerable<string> failed =
            replies.Where(static reply => reply.List is null).Select(static reply => reply.Authority);
        return (
            route with
            {
                Version = RemoteResources.Of(spec, good.List) with
                {
                    RemoteOpenApi = await FindOpenApiAsync(route, good.Authority, time, stop),
                },
                Authorities = [.. route.Authorities.Except(failed)],
            },
            Availability.Passed);
    }

    /// <summary>
    /// Null if the server has no document for the version. Only the hash is taken from the server's link; the rest is
    /// not trusted.
    /// </summary>
    private static async Task<string?> FindOpenApiAsync(
        RemoteRoute route, string authority, TimeProvider time, CancellationToken stop)
    {
        const string Index = "/openapi/v3";
        // A timeout of its own: a silent pod has used up that of the probes.
        using var limit = new CancellationTokenSource(ResponseTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        try
        {
            byte[] index = await route.At(authority, Index).ReadAsync(DocumentBytesMax, Checker, linked.Token);
            DocumentNode? found = ((string[])["paths", route.Version.Path, "serverRelativeURL"]).Aggregate(
                (DocumentNode?)DocumentNode.Parse(index), static (node, name) => (node as DocumentObject)?.Find(name));
            return (found as DocumentScalar)?.Text.Split("?hash=") switch
            {
                null => null,
                [_, var hash] => $"{Index}/{route.Version.Path}?hash={Uri.EscapeDataString(hash)}",
                _ => $"{Index}/{route.Version.Path}",
            };
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or ObjectFormatException or OperationCanceledException)
        {
            return null;
        }
    }

    private static async Task<Reply> ProbeAsync(RemoteRoute route, string authority, CancellationToken cancellation)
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

    private sealed record Reply(string Authority, APIResourceList? List, string Error);
}

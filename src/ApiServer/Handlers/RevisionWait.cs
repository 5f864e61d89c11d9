using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Waits until this server has reached a revision that the client saw on another one, up to a short limit.
/// </summary>
internal static class RevisionWait
{
    /// <summary>apiserver, pkg/storage/cacher: blockTimeout.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Null if the revision was reached.</summary>
    public static async ValueTask<StatusError?> WaitAsync(
        Cacher cacher, Revision wanted, CancellationToken cancellation) =>
        await cacher.WaitAsync(wanted, Timeout, cancellation)
            ? null
            : StatusErrors.VersionTooLarge with
            {
                Message = $"Timeout: Too large resource version: {wanted.Value}, current: {cacher.Reached.Value}",
            };
}

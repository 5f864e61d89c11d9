using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Keelson.Rpc.Tunnels;

namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// Limits the requests that are processed concurrently; others are asked to retry. Long-running requests do not count.
/// Members of system:masters are never refused, because they may have to repair an overloaded server (apiserver,
/// pkg/server/filters/maxinflight.go).
/// </summary>
internal sealed class InFlightLimits(int readsMax, int writesMax)
{
    private static readonly string[] LongRunningSubresources = ["attach", "exec", "log", "portforward", "proxy"];

    /// <summary>
    /// Counts responses that are buffered before they are sent. While its memory is used up, reads are refused.
    /// </summary>
    public AdmissionGate? Unsent { get; init; }

    /// <summary>For get and list.</summary>
    public InFlightSlots Reads { get; } = new(readsMax);

    /// <summary>For all requests other than get and list.</summary>
    public InFlightSlots Writes { get; } = new(writesMax);

    /// <summary>Takes a slot, which is released when the result is disposed of.</summary>
    /// <param name="user">Who the request is made for.</param>
    /// <param name="isLightFlow">
    /// The client has few other requests in flight. It may get single objects even when others have used up the memory.
    /// </param>
    public InFlightSlot Enter(RequestInfo info, UserInfo user, bool isLightFlow = false)
    {
        if (IsLongRunning(info) || IsProbe(info))
        {
            return new InFlightSlot(IsRefused: false, null);
        }

        InFlightSlots slots = info.Verb is "get" or "list" ? Reads : Writes;
        if (slots == Reads && Unsent is { Free: <= 0 } && !(isLightFlow && info.Verb == "get"))
        {
            return new InFlightSlot(IsRefused: true, null);
        }

        return slots.TryTake() ? new InFlightSlot(IsRefused: false, slots)
            : new InFlightSlot(IsRefused: !user.IsMember(UserInfo.Masters), null);
    }

    /// <summary>Closes one measuring interval per second, for the metrics.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            Reads.EndSecond();
            Writes.EndSecond();
        }
    }

    /// <summary>Runs until the client or the server ends it.</summary>
    public static bool IsLongRunning(RequestInfo info) => info.Verb == "watch"
        || (info.IsResource
            ? LongRunningSubresources.Contains(info.Subresource.Split('/')[0])
            : TunnelHandshake.IsPath(info.Path));

    /// <summary>An overloaded server is healthy, and must not be restarted because a probe was refused.</summary>
    private static bool IsProbe(RequestInfo info) => !info.IsResource && HealthPaths.IsProbe(info.Path);
}

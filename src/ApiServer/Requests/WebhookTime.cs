using System.Diagnostics;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// How long a request has waited for admission webhooks, which does not count against the server's SLIs.
/// </summary>
internal sealed class WebhookTime
{
    private long _countedUntil;
    private TimeSpan _total;

    public static TimeSpan Of(IFeatureCollection request) => request.Get<WebhookTime>()?._total ?? default;

    /// <summary>For a call that has just ended. Calls that overlap count once.</summary>
    /// <param name="request">Null for a write of the server's own.</param>
    public static void Add(IFeatureCollection? request, TimeSpan took)
    {
        if (request is null)
        {
            return;
        }

        lock (request)
        {
            WebhookTime time = request.Get<WebhookTime>() ?? new();
            request.Set(time);
            TimeSpan sinceLast = Stopwatch.GetElapsedTime(time._countedUntil);
            time._total += took < sinceLast ? took : sinceLast;
            time._countedUntil = Stopwatch.GetTimestamp();
        }
    }
}

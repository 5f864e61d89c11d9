using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// How long a request has waited for admission webhooks, which does not count against the server's SLIs.
/// </summary>
internal sealed class WebhookTime(TimeProvider time) : WaitTime(time)
{
    public static TimeSpan Of(IFeatureCollection request) => request.Get<WebhookTime>()?.Total ?? default;

    /// <param name="request">Null for a write of the server's own.</param>
    public static OpenWait Measure(IFeatureCollection? request, TimeProvider time)
    {
        if (request is null)
        {
            return default;
        }

        lock (request)
        {
            WebhookTime waits = request.Get<WebhookTime>() ?? new(time);
            request.Set(waits);
            return waits.Begin();
        }
    }
}

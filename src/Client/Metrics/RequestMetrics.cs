using System.Diagnostics.Metrics;

namespace Keelson.Client.Metrics;

/// <summary>A component's requests to the API server (component-base, metrics/prometheus/restclient).</summary>
/// <param name="host">The label of all of them, whichever master answers.</param>
internal sealed class RequestMetrics(Meter meter, string host, TimeProvider time)
{
    private readonly MetricFamily<Counter<long>> _results = meter.Counters(
        "rest_client_requests_total", "Requests by status code, method and host.", "code", "host", "method");

    private readonly MetricFamily<Histogram<double>> _seconds = meter.Histograms(
        "rest_client_request_duration_seconds",
        "Request latency in seconds, by verb and host.",
        [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60],
        "host",
        "verb");

    /// <summary>Wraps a client so that its requests are counted. Watches are not.</summary>
    public ApiClient Measure(ApiClient client) => new(new MeasuredConnection(client.Connection, this));

    private async Task<T> MeasureAsync<T>(ApiVerb verb, Func<Task<T>> send)
    {
        string method = verb switch
        {
            ApiVerb.Get => "GET",
            ApiVerb.Create => "POST",
            ApiVerb.Update => "PUT",
            ApiVerb.Patch => "PATCH",
            _ => "DELETE",
        };
        (long start, string code) = (time.GetTimestamp(), "<error>");
        try
        {
            T response = await send();
            code = verb == ApiVerb.Create ? "201" : "200";
            return response;
        }
        catch (ApiException exception)
        {
            code = $"{exception.Code}";
            throw;
        }
        finally
        {
            _results[code, host, method].Add(1);
            _seconds[host, method].Record(time.GetElapsedTime(start));
        }
    }

    private sealed class MeasuredConnection(IApiConnection connection, RequestMetrics metrics) : IApiConnection
    {
        public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
            metrics.MeasureAsync(request.Verb, () => connection.SendAsync(request, cancellation));

        public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
            metrics.MeasureAsync(ApiVerb.Get, () => connection.ListAsync(request, cancellation));

        public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
            ListRequest request, CancellationToken cancellation) => connection.WatchAsync(request, cancellation);
    }
}

using System.Diagnostics;
using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.StoreServer.Metrics;

/// <summary>
/// How long watch responses take to write (etcd 3.7, v3rpc/metrics.go). Measured only with --metrics=extensive, because
/// reading the clock and recording three times costs more than the event itself.
/// </summary>
internal sealed class WatchMetrics
{
    private const string Prefix = "etcd_debugging_server_watch_send_loop_";

    private readonly bool _isOn;
    private readonly Histogram<double> _events;
    private readonly Histogram<double> _perEvent;
    private readonly Histogram<double> _control;
    private readonly Histogram<double> _progress;

    public WatchMetrics(Meter meter, bool isExtensive)
    {
        _isOn = isExtensive;
        _events = Make("watch_stream_duration_seconds", "to send a response with events");
        _perEvent = Make("watch_stream_duration_per_event_seconds", "to send a response, for each of its events");
        _control = Make("control_stream_duration_seconds", "to say that a watch began or ended");
        _progress = Make("progress_duration_seconds", "to send a progress notification");

        Histogram<double> Make(string name, string what) =>
            meter.CreateBucketed(Prefix + name, $"The duration in seconds {what}.", Buckets.Disk);
    }

    /// <summary>The start time to pass to <see cref="Sent"/>.</summary>
    public long Begin() => _isOn ? Stopwatch.GetTimestamp() : 0;

    public void EventsSent(long began, int count)
    {
        if (_isOn)
        {
            double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
            _events.Record(seconds);
            _perEvent.Record(seconds / count);
        }
    }

    public void Sent(long began, bool isProgress)
    {
        if (_isOn)
        {
            (isProgress ? _progress : _control).Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }
    }
}

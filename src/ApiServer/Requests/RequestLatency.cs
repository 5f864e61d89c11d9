namespace Keelson.ApiServer.Requests;

/// <summary>
/// What a request has waited for. The audit event of a slow one shows it (apiserver, pkg/endpoints/filters/audit.go and
/// pkg/endpoints/request/webhook_duration.go).
/// </summary>
internal sealed class RequestLatency(TimeProvider time)
{
    private const string Prefix = "apiserver.latency.k8s.io/";

    private static readonly TimeSpan SlowThreshold = TimeSpan.FromMilliseconds(500);

    /// <summary>Ambient, because most callers of the store do not know their request.</summary>
    private static readonly AsyncLocal<RequestLatency?> Ambient = new();

    private readonly long _started = time.GetTimestamp();
    private readonly Dictionary<string, WaitTime> _phases = [];

    /// <summary>Null outside a request, and in a server that does not audit.</summary>
    public static RequestLatency? Current { get => Ambient.Value; set => Ambient.Value = value; }

    public TimeSpan Elapsed => time.GetElapsedTime(_started);

    /// <summary>Counts the time until the result is disposed of.</summary>
    /// <param name="phase">The end of the annotation's key.</param>
    public static WaitTime.OpenWait Measure(string phase) => Current?.WaitsOf(phase).Begin() ?? default;

    /// <summary>Counts the time that a started operation still takes.</summary>
    public static ValueTask<T> MeasureAsync<T>(string phase, ValueTask<T> operation) =>
        operation.IsCompleted || Current is null ? operation : AwaitAsync(phase, operation);

    public void AnnotateIfSlow(AuditNotes notes)
    {
        TimeSpan elapsed = Elapsed;
        if (elapsed <= SlowThreshold)
        {
            return;
        }

        notes.Annotate($"{Prefix}total", GoDuration.Format(elapsed));
        lock (_phases)
        {
            foreach ((string phase, WaitTime waits) in _phases)
            {
                notes.Annotate(Prefix + phase, GoDuration.Format(waits.Total));
            }
        }
    }

    private static async ValueTask<T> AwaitAsync<T>(string phase, ValueTask<T> operation)
    {
        using WaitTime.OpenWait wait = Measure(phase);
        return await operation;
    }

    private WaitTime WaitsOf(string phase)
    {
        lock (_phases)
        {
            return _phases.GetValueOrDefault(phase) ?? (_phases[phase] = new(time));
        }
    }
}

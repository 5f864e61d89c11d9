namespace Keelson.Controllers.Autoscalers;

/// <summary>What a metrics API said about one metric.</summary>
internal sealed record MetricReading
{
    /// <summary>For a metric that each pod has: by the pod's name.</summary>
    public IReadOnlyDictionary<string, PodSample> Pods { get; init; } = new Dictionary<string, PodSample>();

    /// <summary>For any other metric: its value in thousandths.</summary>
    public long Milli { get; init; }

    /// <summary>Why there is no value; else null.</summary>
    public string? Error { get; init; }

    public static MetricReading Failed(string why) => new() { Error = why };
}

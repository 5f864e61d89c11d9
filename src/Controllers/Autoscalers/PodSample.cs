namespace Keelson.Controllers.Autoscalers;

/// <summary>The value of a metric for one pod.</summary>
/// <param name="Milli">In thousandths.</param>
/// <param name="From">When the measurement began.</param>
internal readonly record struct PodSample(long Milli, DateTimeOffset From = default);

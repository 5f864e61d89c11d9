namespace Keelson.Chaos.Kubernetes;

/// <summary>An interval in which a container certainly ran, according to its runtime.</summary>
internal sealed record ContainerSpan(string Node, string Pod, string PodUid, TimeSpan From, TimeSpan To)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{From.TotalSeconds:0.000} to {To.TotalSeconds:0.000} s on {Node}: a container of {Pod} (uid {PodUid})");
}

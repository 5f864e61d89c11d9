using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// Upstream's ImageLocality: how much of the pod's images a node has already. An image counts by the share of nodes
/// that have it, so that pods do not crowd on the first node that pulled it.
/// </summary>
internal sealed class ImageScore(PodNeeds needs, NodeTable nodes) : NodeScore
{
    /// <summary>The size up to which a node scores zero (scheduler, plugins/imagelocality: minThreshold).</summary>
    private const long BytesMin = 23 << 20;

    private const long BytesMax = 1000 << 20;

    private readonly (HashSet<int> Nodes, long Bytes)[] _shares =
    [
        .. from image in needs.Images
           let found = nodes.FindImage(WithTag(image))
           where found.Nodes is not null
           select (found.Nodes!, (long)(found.Bytes * ((double)found.Nodes!.Count / nodes.Count))),
    ];

    /// <summary>No node has any of the images.</summary>
    public bool IsEmpty => _shares.Length == 0;

    public override void Score(ReadOnlySpan<int> candidates, Span<long> scores)
    {
        long max = BytesMax * needs.Images.Length;
        for (int index = 0; index < candidates.Length; index++)
        {
            long bytes = 0;
            foreach ((HashSet<int> holders, long share) in _shares)
            {
                bytes += holders.Contains(candidates[index]) ? share : 0;
            }

            scores[index] = Divide(ScoreMax * (Math.Clamp(bytes, BytesMin, max) - BytesMin), max - BytesMin);
        }
    }

    private static string WithTag(string image) =>
        image.LastIndexOf(':') <= image.LastIndexOf('/') ? $"{image}:latest" : image;
}

using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// Per-node filter and score results for pods with given needs, where they do not depend on other pods. Recomputed only
/// for nodes that have changed.
/// </summary>
internal sealed class NodeResults(PodNeeds needs)
{
    /// <summary>
    /// The image size up to which a node scores zero (scheduler, plugins/imagelocality: minThreshold).
    /// </summary>
    private const long ImageBytesMin = 23 << 20;

    private const long ImageBytesMax = 1000 << 20;

    private long _version;

    /// <summary>Why the node is ruled out; by node.</summary>
    public NodeExclusion[] Exclusions { get; private set; } = [];

    /// <summary>The total weight of the preferred node affinity terms that the node matches.</summary>
    public int[] Preferences { get; private set; } = [];

    /// <summary>The number of PreferNoSchedule taints that the pod does not tolerate.</summary>
    public int[] UntoleratedTaints { get; private set; } = [];

    /// <summary>0 to 100: how much of the images the node has already.</summary>
    public int[] Images { get; private set; } = [];

    /// <summary>Some node has some of the images.</summary>
    public bool HasImages { get; private set; }

    public void Refresh(NodeTable nodes)
    {
        if (_version == nodes.Version && Exclusions.Length == nodes.Objects.Length)
        {
            return;
        }

        bool isLonger = Exclusions.Length != nodes.Objects.Length;
        if (isLonger)
        {
            int length = nodes.Objects.Length;
            (Exclusions, Preferences) = (new NodeExclusion[length], new int[length]);
            (UntoleratedTaints, Images) = (new int[length], new int[length]);
            _version = 0;
        }

        for (int node = 0; node < nodes.Length; node++)
        {
            if (nodes.Changed[node] > _version)
            {
                Evaluate(node, nodes.Objects[node]);
            }
        }

        if (nodes.ImagesChanged > _version || isLonger)
        {
            ScoreImages(nodes);
        }

        _version = nodes.Version;
    }

    private void Evaluate(int slot, Node? node)
    {
        if (node is null)
        {
            Exclusions[slot] = NodeExclusion.Missing;
            return;
        }

        NodeExclusion exclusions = node.Spec.Unschedulable && !needs.Tolerations.AdmitsCordoned
            ? NodeExclusion.Cordoned
            : NodeExclusion.None;
        exclusions |= needs.Tolerations.FindUntolerated(node) is null ? NodeExclusion.None : NodeExclusion.Taint;
        Exclusions[slot] = exclusions | (needs.Nodes.Admits(node) ? NodeExclusion.None : NodeExclusion.Selector);
        Preferences[slot] = needs.Nodes.Weigh(node);
        UntoleratedTaints[slot] = needs.Tolerations.CountUntolerated(node);
    }

    /// <summary>
    /// An image counts by the share of nodes that have it, so that pods do not crowd on the first node that pulled it.
    /// </summary>
    private void ScoreImages(NodeTable nodes)
    {
        (string Name, long Bytes)[] shares =
        [
            .. from image in needs.Images
               let name = WithTag(image)
               let found = nodes.FindImage(name)
               where found.Nodes > 0
               select (name, (long)(found.Bytes * ((double)found.Nodes / nodes.Count))),
        ];
        HasImages = shares.Length > 0;
        for (int slot = 0; slot < nodes.Length; slot++)
        {
            long bytes = 0;
            foreach ((string name, long share) in shares)
            {
                bool has = nodes.Objects[slot]?.Status.Images?.Exists(image => image.Names?.Contains(name) == true)
                    ?? false;
                bytes += has ? share : 0;
            }

            long max = ImageBytesMax * needs.Images.Length;
            Images[slot] =
                (int)(100 * (Math.Clamp(bytes, ImageBytesMin, max) - ImageBytesMin) / (max - ImageBytesMin));
        }
    }

    private static string WithTag(string image) =>
        image.LastIndexOf(':') <= image.LastIndexOf('/') ? $"{image}:latest" : image;
}

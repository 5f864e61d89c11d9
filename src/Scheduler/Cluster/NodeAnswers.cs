using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// Per-node filter and score results for pods with given needs, where they do not depend on other pods. Recomputed only
/// for nodes that have changed.
/// </summary>
internal sealed class NodeAnswers(PodNeeds needs)
{
    /// <summary>
    /// The image size up to which a node scores zero (scheduler, plugins/imagelocality: minThreshold).
    /// </summary>
    private const long ImageBytesMin = 23 << 20;

    private const long ImageBytesMax = 1000 << 20;

    private long _version;

    /// <summary>Why the node is ruled out; by node.</summary>
    public NodeObstacle[] Obstacles { get; private set; } = [];

    /// <summary>The weight of the preferences that the node satisfies.</summary>
    public int[] Preferences { get; private set; } = [];

    /// <summary>The number of PreferNoSchedule taints that the pod does not tolerate.</summary>
    public int[] Drawbacks { get; private set; } = [];

    /// <summary>0 to 100: how much of the images the node has already.</summary>
    public int[] Images { get; private set; } = [];

    /// <summary>Some node has some of the images.</summary>
    public bool HasImages { get; private set; }

    public void Refresh(NodeTable nodes)
    {
        if (_version == nodes.Version && Obstacles.Length == nodes.Objects.Length)
        {
            return;
        }

        bool isLonger = Obstacles.Length != nodes.Objects.Length;
        if (isLonger)
        {
            int length = nodes.Objects.Length;
            (Obstacles, Preferences) = (new NodeObstacle[length], new int[length]);
            (Drawbacks, Images) = (new int[length], new int[length]);
            _version = 0;
        }

        for (int node = 0; node < nodes.Length; node++)
        {
            if (nodes.Changed[node] > _version)
            {
                Ask(node, nodes.Objects[node]);
            }
        }

        if (nodes.ImagesChanged > _version || isLonger)
        {
            RateImages(nodes);
        }

        _version = nodes.Version;
    }

    private void Ask(int place, Node? node)
    {
        if (node is null)
        {
            Obstacles[place] = NodeObstacle.Missing;
            return;
        }

        NodeObstacle obstacles = node.Spec.Unschedulable && !needs.Tolerance.AdmitsCordoned
            ? NodeObstacle.Cordoned
            : NodeObstacle.None;
        obstacles |= needs.Tolerance.FindObstacle(node) is null ? NodeObstacle.None : NodeObstacle.Taint;
        Obstacles[place] = obstacles | (needs.Nodes.Admits(node) ? NodeObstacle.None : NodeObstacle.Selector);
        Preferences[place] = needs.Nodes.Weigh(node);
        Drawbacks[place] = needs.Tolerance.CountDrawbacks(node);
    }

    /// <summary>
    /// An image counts by the share of nodes that have it, so that pods do not crowd on the first node that pulled it.
    /// </summary>
    private void RateImages(NodeTable nodes)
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
        for (int place = 0; place < nodes.Length; place++)
        {
            long bytes = 0;
            foreach ((string name, long share) in shares)
            {
                bool has = nodes.Objects[place]?.Status.Images?.Exists(image => image.Names?.Contains(name) == true)
                    ?? false;
                bytes += has ? share : 0;
            }

            long most = ImageBytesMax * needs.Images.Length;
            Images[place] =
                (int)(100 * (Math.Clamp(bytes, ImageBytesMin, most) - ImageBytesMin) / (most - ImageBytesMin));
        }
    }

    private static string WithTag(string image) =>
        image.LastIndexOf(':') <= image.LastIndexOf('/') ? $"{image}:latest" : image;
}

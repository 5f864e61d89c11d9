using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Context;
using Keelson.Objects.MetaV1;
using Keelson.Objects.StorageV1;
using NodeGetInfoResponse = Keelson.NodeAgent.Csi.Messages.NodeGetInfoResponse;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// Tells the API server of the node's drivers: in its CSINode, its labels, and an annotation that older sidecars read
/// (kubernetes, pkg/volume/csi/nodeinfomanager).
/// </summary>
internal sealed class CsiNodeInfo(AgentContext agent)
{
    private const string Annotation = "csi.volume.kubernetes.io/nodeid";

    /// <summary>Makes the CSINode, unless this node has one.</summary>
    public Task CreateAsync(CancellationToken cancellation) => WriteAsync(() => ReadAsync(cancellation), cancellation);

    /// <exception cref="IOException">The driver's response does not fit the node.</exception>
    public Task AddAsync(string driver, NodeGetInfoResponse info, CancellationToken cancellation)
    {
        Dictionary<string, string> labels = info.AccessibleTopology?.Segments.ToDictionary() ?? [];
        var entry = new CSINodeDriver
        {
            Name = driver,
            NodeID = info.NodeId.Length > 0 ? info.NodeId : throw new IOException("the driver gives the node no id"),
            TopologyKeys = labels.Count > 0 ? [.. labels.Keys.Order(StringComparer.Ordinal)] : null,
            Allocatable = LimitOf(info),
        };
        return WriteAsync(
            async () =>
            {
                await DescribeNodeAsync(driver, info.NodeId, labels, cancellation);
                await ListAsync(driver, entry, cancellation);
            },
            cancellation);
    }

    /// <summary>Does nothing if the driver has come back. Labels stay: pods and volumes may depend on them.</summary>
    public Task RemoveAsync(string driver, CancellationToken cancellation) => WriteAsync(
        async () =>
        {
            if (!agent.Drivers.Has(driver))
            {
                await ListAsync(driver, entry: null, cancellation);
                await DescribeNodeAsync(driver, id: null, [], cancellation);
            }
        },
        cancellation);

    /// <summary>
    /// Changes the number of volumes that the node can have of a driver, which is possible from 1.35 on.
    /// </summary>
    public Task UpdateLimitAsync(string driver, NodeGetInfoResponse info, CancellationToken cancellation) => WriteAsync(
        async () =>
        {
            CSINode node = await ReadAsync(cancellation);
            if (node.Spec.Drivers?.Find(entry => entry.Name == driver) is { } listed
                && listed.Allocatable?.Count != LimitOf(info)?.Count)
            {
                listed.Allocatable = LimitOf(info);
                await agent.Client.UpdateAsync(node, cancellation);
            }
        },
        cancellation);

    private static VolumeNodeResources? LimitOf(NodeGetInfoResponse info) => info.MaxVolumesPerNode > 0
        ? new VolumeNodeResources { Count = (int)Math.Min(info.MaxVolumesPerNode, int.MaxValue) }
        : null;

    private static JsonObject IdsOf(Node node)
    {
        try
        {
            return JsonNode.Parse(node.Metadata.Annotations?.GetValueOrDefault(Annotation) ?? "{}") as JsonObject ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private Task WriteAsync(Func<Task> write, CancellationToken cancellation) =>
        agent.Drivers.Locks.RunAsync(Annotation, () => ConflictRetry.RepeatAsync(write), cancellation);

    private async Task DescribeNodeAsync(
        string driver, string? id, Dictionary<string, string> labels, CancellationToken cancellation)
    {
        Node before = await agent.Node.ReadAsync(cancellation);
        Node node = before.Clone();
        foreach ((string key, string value) in labels)
        {
            (node.Metadata.Labels ??= []).TryAdd(key, value);
            if (node.Metadata.Labels[key] is var old && old != value)
            {
                throw new IOException($"detected topology value collision: driver reported \"{key}\":\"{value}\" but "
                    + $"existing label is \"{key}\":\"{old}\"");
            }
        }

        JsonObject ids = IdsOf(node);
        ids[driver] = id;
        if (id is null)
        {
            ids.Remove(driver);
        }

        (node.Metadata.Annotations ??= [])[Annotation] = ids.ToJsonString();
        if (ids.Count == 0)
        {
            node.Metadata.Annotations.Remove(Annotation);
        }

        if (!node.DeepEquals(before))
        {
            agent.Node.Latest = await agent.Client.UpdateAsync(node, cancellation);
        }
    }

    /// <summary>An entry cannot be changed, so that one that differs is removed first.</summary>
    private async Task ListAsync(string driver, CSINodeDriver? entry, CancellationToken cancellation)
    {
        CSINode node = await ReadAsync(cancellation);
        CSINodeDriver? listed = node.Spec.Drivers?.Find(candidate => candidate.Name == driver);
        if (listed is not null && entry?.DeepEquals(listed) != true)
        {
            node.Spec.Drivers!.Remove(listed);
            (node, listed) = (await agent.Client.UpdateAsync(node, cancellation), null);
        }

        if (listed is null && entry is not null)
        {
            (node.Spec.Drivers ??= []).Add(entry);
            await agent.Client.UpdateAsync(node, cancellation);
        }
    }

    /// <summary>
    /// Replaces a CSINode left by an earlier node of this name, which is about to be garbage collected.
    /// </summary>
    private async Task<CSINode> ReadAsync(CancellationToken cancellation)
    {
        string uid = agent.Node.Latest.Metadata.Uid;
        if (await agent.Client.FindAsync<CSINode>("", agent.NodeName, cancellation) is { } found)
        {
            if (found.Metadata.OwnerReferences?.Exists(reference => reference.Uid == uid) == true)
            {
                return found;
            }

            await agent.Client.DeleteAsync(found, cancellation: cancellation);
        }

        var node = new CSINode { Metadata = { Name = agent.NodeName } };
        node.Metadata.OwnerReferences =
            [new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = agent.NodeName, Uid = uid }];
        return await agent.Client.CreateAsync(node, cancellation);
    }
}

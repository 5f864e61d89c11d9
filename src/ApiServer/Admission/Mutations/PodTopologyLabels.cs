using System.Collections.Concurrent;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Admission.Mutations;

/// <summary>
/// From 1.35 on, a pod gets the zone and region of its node as labels, which it can read through the downward API
/// (kubernetes, plugin/pkg/admission/podtopologylabels). It follows the nodes, so that a binding costs no read.
/// </summary>
internal sealed class PodTopologyLabels(ObjectStorage storage) : IAdmissionPlugin, ICacheListener
{
    private static readonly string[] Keys = [WellKnown.ZoneLabel, WellKnown.RegionLabel];
    private static readonly StorageCodec Codec = new(Node.Definition);

    /// <summary>Only the nodes that have such labels.</summary>
    private volatile ConcurrentDictionary<string, KeyValuePair<string, string>[]> _nodes = new(StringComparer.Ordinal);

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (request is { Value: Pod pod } and ({ IsCreate: true } or { Write.Subresource: PodBinding.Subresource })
            && request.Write.Features.Has(Feature.PodTopologyLabelsAdmission))
        {
            foreach ((string key, string value) in _nodes.GetValueOrDefault(pod.Spec.NodeName, []))
            {
                (pod.Metadata.Labels ??= [])[key] = value;
            }
        }

        return default;
    }

    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        ConcurrentDictionary<string, KeyValuePair<string, string>[]> nodes = new(StringComparer.Ordinal);
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(Node.Definition))
        {
            Cancellation = cancellation,
            Revision = revision,
        };
        bool isRead =
            await pages.VisitAsync(stored => Put(nodes, ObjectKeys.NameIn(stored.Key.Span), stored.Value.Span)) is null;
        if (isRead)
        {
            _nodes = nodes;
        }

        return isRead;
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        if (kind.Description == Node.Definition)
        {
            Put(_nodes, storeEvent.KeyText.Split('/')[^1], storeEvent.IsDelete
                ? []
                : storeEvent.ObjectOf(kind).Value.Span);
        }
    }

    private static void Put(
        ConcurrentDictionary<string, KeyValuePair<string, string>[]> nodes, string name, ReadOnlySpan<byte> stored)
    {
        if (stored.IndexOf("topology.kubernetes.io/"u8) >= 0 && Read(stored) is [_, ..] labels)
        {
            nodes[name] = labels;
        }
        else
        {
            nodes.TryRemove(name, out _);
        }
    }

    private static KeyValuePair<string, string>[] Read(ReadOnlySpan<byte> stored)
    {
        try
        {
            return [.. (Codec.Decode(stored, default).Metadata.Labels ?? []).Where(label => Keys.Contains(label.Key))];
        }
        catch (ObjectFormatException)
        {
            // The watch cache has to go on; the node's readers get the error.
            return [];
        }
    }
}

using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>Which objects belong to which nodes, among the objects added so far. Not thread-safe.</summary>
internal sealed class NodeLinks
{
    private static readonly string PodPrefix = ObjectKeys.PrefixOf(Pod.Definition);
    private static readonly string VolumePrefix = ObjectKeys.PrefixOf(PersistentVolume.Definition);
    private static readonly string AttachmentPrefix = ObjectKeys.PrefixOf(VolumeAttachment.Definition);
    private static readonly string SlicePrefix = ObjectKeys.PrefixOf(ResourceSlice.Definition);

    private readonly Dictionary<string, PodLinks> _pods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<PodLinks>> _podsByNode = new(StringComparer.Ordinal);
    private readonly Dictionary<string, VolumeLinks> _volumes = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Namespace, string Claim), List<VolumeLinks>> _volumesByClaim = [];
    private readonly TextPool _names = new();

    /// <summary>The nodes that attachments and slices name.</summary>
    private readonly Dictionary<string, string> _others = new(StringComparer.Ordinal);

    public void Clear()
    {
        _pods.Clear();
        _podsByNode.Clear();
        _volumes.Clear();
        _volumesByClaim.Clear();
        _others.Clear();
    }

    /// <summary>
    /// Whether a change cannot affect the links, so that the object need not be decoded. Most changes are pod status
    /// updates: a bound pod gains references only through ephemeral containers and generated resource claims, and an
    /// unbound pod has no links.
    /// </summary>
    public bool CanSkip(string key, ReadOnlySpan<byte> stored) =>
        stored.StartsWith("{"u8) && key.StartsWith(PodPrefix, StringComparison.Ordinal)
        && (_pods.ContainsKey(key)
            ? stored.IndexOf("\"ephemeralContainers\":"u8) < 0 && stored.IndexOf("\"resourceClaimStatuses\":"u8) < 0
            : stored.IndexOf("\"nodeName\":"u8) < 0);

    public void Put(string key, KubernetesObject value)
    {
        Remove(key);
        switch (value)
        {
            case Pod { Spec.NodeName.Length: > 0 } pod:
                Put(key, PodLinks.Of(pod));
                break;
            case PersistentVolume volume when VolumeLinks.Of(volume) is { } links:
                _volumes[key] = links;
                _volumesByClaim.TryAdd((links.Namespace, links.Claim), []);
                _volumesByClaim[(links.Namespace, links.Claim)].Add(links);
                break;
            case VolumeAttachment attachment:
                _others[key] = attachment.Spec.NodeName;
                break;
            case ResourceSlice { Spec.NodeName: { } node }:
                _others[key] = node;
                break;
            default:
                // The object belongs to no node.
                break;
        }
    }

    public void Remove(string key)
    {
        if (_pods.Remove(key, out PodLinks? pod) && _podsByNode[pod.Node] is var others)
        {
            others.Remove(pod);
            if (others.Count == 0)
            {
                _podsByNode.Remove(pod.Node);
            }
        }

        if (_volumes.Remove(key, out VolumeLinks? volume) && (volume.Namespace, volume.Claim) is var claim
            && _volumesByClaim[claim].Remove(volume) && _volumesByClaim[claim].Count == 0)
        {
            _volumesByClaim.Remove(claim);
        }

        _others.Remove(key);
    }

    public bool IsRelated(string node, LinkedKind kind, string ns, string name) => kind switch
    {
        LinkedKind.VolumeAttachment => _others.GetValueOrDefault(AttachmentPrefix + name) == node,
        LinkedKind.ResourceSlice => _others.GetValueOrDefault(SlicePrefix + name) == node,
        LinkedKind.Volume => _volumes.TryGetValue(VolumePrefix + name, out VolumeLinks? volume) && Uses(node, volume),
        _ => HasPod(node, kind, ns, name)
            || (kind == LinkedKind.Secret && VolumesOf(node).Any(links => links.Secrets.Contains((ns, name)))),
    };

    private void Put(string key, PodLinks pod)
    {
        // Most pods name the same few objects.
        pod = pod with
        {
            Node = _names.Intern(pod.Node),
            Namespace = _names.Intern(pod.Namespace),
            Objects = [.. pod.Objects.Select(entry => (entry.Kind, _names.Intern(entry.Name)))],
        };
        _pods[key] = pod;
        if (!_podsByNode.TryGetValue(pod.Node, out HashSet<PodLinks>? others))
        {
            _podsByNode[pod.Node] = others = new HashSet<PodLinks>(ReferenceEqualityComparer.Instance);
        }

        others.Add(pod);
    }

    private IEnumerable<VolumeLinks> VolumesOf(string node) =>
        from pod in _podsByNode.GetValueOrDefault(node) ?? []
        from entry in pod.Objects
        where entry.Kind == LinkedKind.VolumeClaim
        from volume in _volumesByClaim.GetValueOrDefault((pod.Namespace, entry.Name)) ?? []
        select volume;

    private bool Uses(string node, VolumeLinks volume) =>
        HasPod(node, LinkedKind.VolumeClaim, volume.Namespace, volume.Claim);

    private bool HasPod(string node, LinkedKind kind, string ns, string name)
    {
        if (_podsByNode.TryGetValue(node, out HashSet<PodLinks>? pods))
        {
            foreach (PodLinks pod in pods)
            {
                if (pod.Has(kind, ns, name))
                {
                    return true;
                }
            }
        }

        return false;
    }
}

using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using StoredValue = Keelson.Etcd.StoredValue;
using WatchEvent = Keelson.Etcd.WatchEvent;

namespace Keelson.Simulation.ControlPlane;

/// <summary>A change as the store commits it.</summary>
/// <param name="Key">The key in the store.</param>
/// <param name="Before">Null if the object is new, or of a kind that no check needs.</param>
/// <param name="After">Null if the object is gone, or of a kind that no check needs.</param>
internal sealed record ObjectChange(string Key, KubernetesObject? Before, KubernetesObject? After)
{
    private static readonly Dictionary<string, StorageCodec> Codecs = new(StringComparer.Ordinal)
    {
        ["certificatesigningrequests"] = new(CertificateSigningRequest.Definition),
        ["deployments"] = new(Deployment.Definition),
        ["endpointslices"] = new(EndpointSlice.Definition),
        ["jobs"] = new(Job.Definition),
        ["leases"] = new(Lease.Definition),
        ["minions"] = new(Node.Definition),
        ["persistentvolumeclaims"] = new(PersistentVolumeClaim.Definition),
        ["persistentvolumes"] = new(PersistentVolume.Definition),
        ["pods"] = new(Pod.Definition),
        ["replicasets"] = new(ReplicaSet.Definition),
        ["resourceclaims"] = new(Objects.ResourceV1.ResourceClaim.Definition),
        ["secrets"] = new(Secret.Definition),
    };

    public required bool IsDelete { get; init; }

    /// <summary>The part after "/registry/".</summary>
    public string Resource => Key.Split('/')[2];

    /// <summary>For objects without a namespace, the resource.</summary>
    public string Namespace => Key.Split('/')[^2];

    public static ObjectChange Of(WatchEvent change)
    {
        string key = Encoding.UTF8.GetString(change.Current.Key.Span);
        StorageCodec? codec = Codecs.GetValueOrDefault(key.Split('/')[2]);
        KubernetesObject? after = change.IsDelete ? null : Decode(codec, change.Current);
        return new ObjectChange(key, Decode(codec, change.Previous), after) { IsDelete = change.IsDelete };
    }

    /// <summary>
    /// Whether changes to this kind of owner are decoded, so that an owner that was never seen does not exist.
    /// </summary>
    public static bool Shows(OwnerReference owner) => owner.Kind is "Deployment" or "Job" or "ReplicaSet";

    private static KubernetesObject? Decode(StorageCodec? codec, StoredValue? value) =>
        value is null ? null : codec?.Decode(value.Value.Span, value.ModRevision);
}

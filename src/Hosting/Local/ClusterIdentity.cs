using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.Hosting.Local;

/// <summary>Tells a cluster's backups from those of another, such as the one that its machine ran before.</summary>
/// <param name="Id">
/// The UID of kube-system, which outlasts restores and rotations. Null for a backup from before it was recorded, and
/// for a cluster that encrypts its namespaces.
/// </param>
/// <param name="Authority">The CA of the API servers, in PEM form; null if it is not known.</param>
internal sealed record ClusterIdentity(Guid? Id, string? Authority)
{
    public const string NamespaceKey = "/registry/namespaces/kube-system";

    /// <summary>The identity of the cluster whose master is in a data directory.</summary>
    public static ClusterIdentity Of(string directory, Guid? id)
    {
        string authority = Path.Combine(directory, ClusterInfo.ServingCAFile);
        return new ClusterIdentity(id, File.Exists(authority) ? File.ReadAllText(authority) : null);
    }

    /// <param name="stored">The value of <see cref="NamespaceKey"/>. kube-apiserver writes it as protobuf.</param>
    public static Guid? FindId(ReadOnlySpan<byte> stored)
    {
        try
        {
            ApiDocument found = ObjectProtobuf.IsProtobuf(stored)
                ? ObjectProtobuf.Read(Namespace.Definition, ObjectProtobuf.Open(stored, out _))
                : ObjectJson.Read(Namespace.Definition, stored);
            return Guid.TryParse(((Namespace)found).Metadata.Uid, out Guid id) ? id : null;
        }
        catch (ObjectFormatException)
        {
            // The value is encrypted, so the CA has to identify the cluster.
            return null;
        }
    }

    /// <summary>False unless it is proven.</summary>
    public bool IsSameAs(ClusterIdentity other)
    {
        if (Id is not null && other.Id is not null)
        {
            return Id == other.Id;
        }

        return Authority is not null && Authority == other.Authority;
    }
}

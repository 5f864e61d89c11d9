using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>The fields that kube-apiserver has stored, that this program does not know, and that are no loss.</summary>
/// <remarks>
/// Other unknown fields count even if they are zero or empty. Nearly all new fields are pointers, which are stored only
/// if somebody has set them: <c>defaultUser: 0</c>, or a new kind of volume without settings.
/// </remarks>
internal static class IgnorableFields
{
    /// <summary>
    /// Removed before 1.34, so kube-apiserver drops them itself when it reads. These are the fields that a release of
    /// k8s.io/api since 1.8 has in a type of today's stable versions and that 1.34 lacks, most of them marked as
    /// "tombstoned" in types.go, and two of apimachinery's meta/v1/types.go.
    /// </summary>
    private static readonly Field[] Removed =
    [
        new("meta/v1.ObjectMeta", "clusterName", 15),
        new("meta/v1.ObjectMeta", "initializers", 16),
        new("core/v1.EphemeralVolumeSource", "readOnly", 2),
        new("core/v1.EventSeries", "state", 3),
        new("core/v1.NodeConfigSource", "configMapRef", 1),
        new("core/v1.PersistentVolumeClaimStatus", "resizeStatus", 6),
        new("core/v1.PodResourceClaim", "source", 2),
        new("core/v1.ServiceSpec", "ipFamily", 15),
        new("core/v1.ServiceSpec", "topologyKeys", 16),
        new("networking.k8s.io/v1.NetworkPolicy", "status", 3),
    ];

    /// <summary>Structs of 1.37 that are no pointers, which Go writes even if nobody has set them.</summary>
    private static readonly Field[] AlwaysWritten = [new("storage.k8s.io/v1.CSINode", "status", 3)];

    /// <param name="isEmpty">Whether the value is a message without fields.</param>
    public static bool Contains(TypeTable type, int number, bool isEmpty) =>
        Of(type, isEmpty).Any(field => field.Number == number);

    /// <param name="isEmpty">Whether the value is an object without properties.</param>
    public static bool Contains(TypeTable type, string name, bool isEmpty) =>
        Of(type, isEmpty).Any(field => field.Name == name);

    private static IEnumerable<Field> Of(TypeTable type, bool isEmpty) =>
        Removed.Concat(isEmpty ? AlwaysWritten : []).Where(field => field.Type == type.ToString());

    private sealed record Field(string Type, string Name, int Number);
}

using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// Three kinds have a field that the cluster assigns unless a person has written it: a Service's cluster IP, a pod's
/// node, and the node of a claim. Records have no managedFields, so a state tells which it was by its last byte
/// (docs/formats/changes.md). That byte is white space, which the JSON parsers of earlier releases skip.
/// </summary>
internal static class AssignedField
{
    public const string SelectedNode = "volume.kubernetes.io/selected-node";

    private const byte Written = (byte)'\t';
    private const byte Assigned = (byte)'\r';

    /// <summary>What a controller owns is made by that controller, so most pods cost nothing here.</summary>
    public static bool IsIn(KubernetesObject value) =>
        value is Service or Pod or PersistentVolumeClaim && !FieldAuthors.HasController(value);

    /// <param name="content">From <see cref="RecordedContent"/>.</param>
    /// <param name="value">The same object with its managedFields.</param>
    public static ReadOnlyMemory<byte> Mark(ReadOnlyMemory<byte> content, KubernetesObject value)
    {
        if (content.IsEmpty || !IsIn(value) || value.Metadata.ManagedFields is not { Count: > 0 })
        {
            return content;
        }

        bool isWritten = value switch
        {
            Service => FieldAuthors.IsWrittenByPeople(value, "spec", "clusterIP")
                || FieldAuthors.IsWrittenByPeople(value, "spec", "clusterIPs"),
            Pod => FieldAuthors.IsWrittenByPeople(value, "spec", "nodeName"),
            _ => FieldAuthors.IsWrittenByPeople(value, "metadata", "annotations", SelectedNode),
        };
        return (byte[])[.. content.Span, isWritten ? Written : Assigned];
    }

    /// <summary>Null if the state does not tell.</summary>
    public static bool? IsWritten(ReadOnlySpan<byte> state) => state switch
    {
        [.., Written] => true,
        [.., Assigned] => false,
        _ => null,
    };
}

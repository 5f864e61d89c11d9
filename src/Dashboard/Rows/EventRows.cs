using Keelson.Objects.CoreV1;

namespace Keelson.Dashboard.Rows;

/// <summary>Turns a warning into a row that belongs to the object which it is about.</summary>
internal static class EventRows
{
    public static ObjectRow Of(Event warning)
    {
        ObjectReference about = warning.InvolvedObject;
        DateTimeOffset? last = warning.Series?.LastObservedTime ?? warning.LastTimestamp
            ?? warning.Metadata.CreationTimestamp;
        return ObjectRow.Of(warning, new Verdict(Health.Bad, warning.Reason, warning.Message, last)) with
        {
            Owner = ObjectRow.IdOf(about.Kind, about.Namespace, about.Name),
        };
    }
}

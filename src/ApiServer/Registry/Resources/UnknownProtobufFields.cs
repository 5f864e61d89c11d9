using Keelson.Objects.Protobuf;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>Finds the fields of a protobuf message that its decoder skips. They have numbers, but no names.</summary>
internal static class UnknownProtobufFields
{
    private const int MapValue = 2;

    /// <summary>Adds the path of each, such as <c>spec.containers.(protobuf field 99)</c>.</summary>
    /// <param name="message">Known to decode as its type.</param>
    public static void Find(ReadOnlySpan<byte> message, TypeTable type, ICollection<string> found) =>
        Visit(new ProtoObjectReader(message), type, around: [], path: "", found);

    /// <param name="around">The messages entered within the type: protobuf nests what JSON has inline.</param>
    private static void Visit(
        ProtoObjectReader message, TypeTable type, int[] around, string path, ICollection<string> found)
    {
        while (message.Next())
        {
            FieldRow? row = FindRow(type, around, message.Field);
            if (row is null)
            {
                if (around.Length > 0 || !IgnorableFields.Contains(type, message.Field, message.IsEmpty()))
                {
                    found.Add($"{path}(protobuf field {message.Field})");
                }

                message.Skip();
            }
            else if (row.Around.Count > around.Length)
            {
                int[] inner = [.. around, message.Field];
                Visit(message.Message(), type, inner, path, found);
            }
            else if (row.Object is null)
            {
                message.Skip();
            }
            else if (row.Shape == FieldShape.Map)
            {
                VisitEntry(message.Message(), row.Object, $"{path}{row.Name}.", found);
            }
            else
            {
                Visit(message.Message(), row.Object, [], $"{path}{row.Name}.", found);
            }
        }
    }

    private static void VisitEntry(ProtoObjectReader entry, TypeTable type, string path, ICollection<string> found)
    {
        while (entry.Next())
        {
            if (entry.Field == MapValue)
            {
                Visit(entry.Message(), type, [], path, found);
            }
            else
            {
                entry.Skip();
            }
        }
    }

    /// <summary>The field with this number, or the first one inside the inline message with this number.</summary>
    private static FieldRow? FindRow(TypeTable type, int[] around, int number) => type.Fields.FirstOrDefault(row =>
        row.Around.Count >= around.Length
        && (row.Around.Count == around.Length ? row.Number : row.Around[around.Length]) == number
        && row.Around.Take(around.Length).SequenceEqual(around));
}

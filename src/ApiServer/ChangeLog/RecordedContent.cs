using System.Buffers;
using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// The part of an object that the change log keeps: no status, and none of the bookkeeping of servers and clients. A
/// write that changes nothing else is not recorded. Members are copied from the stored JSON without being decoded.
/// </summary>
internal static class RecordedContent
{
    private enum Nesting
    {
        Object,
        Metadata,
        Annotations,
    }

    /// <exception cref="JsonException">The value is no JSON object.</exception>
    public static byte[] Of(ReadOnlySpan<byte> stored, KindDescription kind)
    {
        var output = new PooledBuffer();
        Copy(stored, Nesting.Object, kind, output);
        byte[] content = output.Written.ToArray();
        output.Release();
        return content;
    }

    private static bool IsLeftOut(ReadOnlySpan<byte> name, Nesting level, KindDescription kind) => level switch
    {
        Nesting.Object when kind.Custom is null => name.SequenceEqual("status"u8) || name.SequenceEqual("shape"u8),
        // Without the subresource, a custom object's status is its author's data like any other field.
        Nesting.Object => name.SequenceEqual("status"u8) && kind.Subresources.Contains("status"),
        // A claim's UID shows which volume was made for it.
        Nesting.Metadata when name.SequenceEqual("uid"u8) => kind is not { Custom: null, Plural: ChangedObject.Claims },
        Nesting.Metadata => name.SequenceEqual("managedFields"u8) || name.SequenceEqual("generation"u8)
            || name.SequenceEqual("creationTimestamp"u8) || name.SequenceEqual("resourceVersion"u8)
            || name.SequenceEqual("shape"u8),
        // The first repeats the whole object, and the last is a lease in the manner of old clients.
        _ => name.SequenceEqual("kubectl.kubernetes.io/last-applied-configuration"u8)
            || name.SequenceEqual("deployment.kubernetes.io/revision"u8)
            || name.SequenceEqual("control-plane.alpha.kubernetes.io/leader"u8),
    };

    private static bool HasNextLevel(ReadOnlySpan<byte> name, Nesting level) => level switch
    {
        Nesting.Object => name.SequenceEqual("metadata"u8),
        Nesting.Metadata => name.SequenceEqual("annotations"u8),
        _ => false,
    };

    /// <summary>False if no member is left.</summary>
    private static bool Copy(ReadOnlySpan<byte> json, Nesting level, KindDescription kind, PooledBuffer output)
    {
        ReadOnlySpan<byte> rest = json;
        var reader = new Utf8JsonReader(rest);
        reader.Read();
        output.Write("{"u8);
        int empty = output.Length;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            ReadOnlySpan<byte> name = reader.ValueSpan;
            int start = json.Length - rest.Length + (int)reader.TokenStartIndex;
            reader.Read();
            int value = json.Length - rest.Length + (int)reader.TokenStartIndex;
            JsonExtent.Skip(ref reader, ref rest);
            int end = json.Length - rest.Length + (int)reader.BytesConsumed;
            if (IsLeftOut(name, level, kind))
            {
                continue;
            }

            int before = output.Length;
            bool descends = json[value] == '{' && HasNextLevel(name, level);
            output.Write(before > empty ? ","u8 : []);
            output.Write(json[start..(descends ? value : end)]);
            if (descends && !Copy(json[value..end], level + 1, kind, output))
            {
                output.Truncate(before);
            }
        }

        output.Write("}"u8);
        return output.Length > empty + 1;
    }
}

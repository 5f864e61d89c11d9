using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Codecs;

/// <summary>
/// Maps with string keys, sorted by the bytes of their keys, so that equal maps have equal encodings. Null and empty
/// maps are equal.
/// </summary>
internal static class MapCodec
{
    private const int KeyField = 1;
    private const int ValueField = 2;

    public static Dictionary<string, T> ReadJson<T>(ref JsonObjectReader json, JsonValueReader<T> read)
    {
        if (json.FindShared(typeof(Dictionary<string, T>), out SharedKey key) is Dictionary<string, T> shared)
        {
            return shared;
        }

        Dictionary<string, T> map = [];
        if (json.BeginObject())
        {
            while (json.NextProperty())
            {
                string name = StringCache.Of(json.Name);
                if (map.ContainsKey(name))
                {
                    json.NoteDuplicate();
                }

                map[name] = read(ref json);
            }
        }

        json.Share(key, map);
        return map;
    }

    public static void WriteJson<T>(JsonWriter json, Dictionary<string, T> map, JsonValueWriter<T> write)
    {
        json.BeginObject();
        foreach ((string name, T value) in Sort(map))
        {
            json.Property(name);
            write(json, value);
        }

        json.EndObject();
    }

    /// <summary>In protobuf each entry is a message of its own.</summary>
    /// <param name="map">The entries read so far.</param>
    /// <param name="proto">Positioned on the entry.</param>
    /// <param name="read">Reads the value.</param>
    /// <param name="absent">The value of an entry that has none.</param>
    public static Dictionary<string, T> Add<T>(
        Dictionary<string, T>? map, ref ProtoObjectReader proto, ProtoValueReader<T> read, T absent)
    {
        map ??= [];
        string name = "";
        ProtoObjectReader entry = proto.Message();
        while (entry.Next())
        {
            switch (entry.Field)
            {
                case KeyField:
                    name = entry.Text();
                    break;
                case ValueField:
                    absent = read(ref entry);
                    break;
                default:
                    entry.Skip();
                    break;
            }
        }

        map[name] = absent;
        return map;
    }

    public static void WriteProto<T>(
        ProtoBuffer proto, int field, Dictionary<string, T>? map, ProtoValueWriter<T> write)
    {
        foreach ((string name, T value) in map is null ? [] : Sort(map))
        {
            int mark = proto.BeginMessage(field);
            proto.Text(KeyField, name);
            write(proto, ValueField, value);
            proto.EndMessage(mark);
        }
    }

    /// <param name="normalizes">Sorts the keys, as JSON has them; passed on to <paramref name="clone"/>.</param>
    public static Dictionary<string, T>? Clone<T>(
        Dictionary<string, T>? map, bool normalizes, bool dropsEmpty, Func<T, bool, T>? clone = null)
    {
        if (map is null || (dropsEmpty && map.Count == 0))
        {
            return null;
        }

        Dictionary<string, T> copy = normalizes ? new(Sort(map)) : new(map);
        if (clone is not null)
        {
            foreach ((string name, T value) in map)
            {
                copy[name] = clone(value, normalizes);
            }
        }

        return copy;
    }

    public static bool AreEqual<T>(
        Dictionary<string, T>? left, Dictionary<string, T>? right, Func<T, T, bool> areEqual)
    {
        if (left is null || right is null || left.Count != right.Count)
        {
            return (left?.Count ?? 0) == (right?.Count ?? 0);
        }

        foreach ((string name, T value) in left)
        {
            if (!right.TryGetValue(name, out T? other) || !areEqual(value, other))
            {
                return false;
            }
        }

        return true;
    }

    private static KeyValuePair<string, T>[] Sort<T>(Dictionary<string, T> map)
    {
        KeyValuePair<string, T>[] pairs = [.. map];
        if (pairs.Length > 1)
        {
            pairs.AsSpan().Sort(static (left, right) => ByteOrder.Compare(left.Key, right.Key));
        }

        return pairs;
    }
}

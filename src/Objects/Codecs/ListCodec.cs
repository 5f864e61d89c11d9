using System.Runtime.InteropServices;
using Keelson.Objects.Json;

namespace Keelson.Objects.Codecs;

/// <summary>Lists of any type whose values have a codec. Null and empty lists are equal.</summary>
internal static class ListCodec
{
    /// <summary>The capacity that an empty list would get with its first element.</summary>
    private const int FirstCapacity = 4;

    public static List<T> ReadJson<T>(ref JsonObjectReader json, JsonValueReader<T> read)
    {
        if (json.FindShared(typeof(List<T>), out SharedKey key) is List<T> shared)
        {
            return shared;
        }

        if (!json.BeginArray() || !json.NextElement())
        {
            return [];
        }

        // A list with a capacity needs no shared empty array, which generic code must look up under Native AOT.
        var list = new List<T>(FirstCapacity);
        do
        {
            list.Add(read(ref json));
        }
        while (json.NextElement());

        json.Share(key, list);
        return list;
    }

    /// <summary>For lists that Go always encodes: an empty one is stored as null and returned as null.</summary>
    public static List<T>? NullIfEmpty<T>(List<T> list) => list.Count == 0 ? null : list;

    public static void WriteJson<T>(JsonWriter json, List<T> list, JsonValueWriter<T> write)
    {
        json.BeginArray();
        foreach (T value in list)
        {
            json.Separate();
            write(json, value);
        }

        json.EndArray();
    }

    /// <summary>In protobuf each element is a field of its own.</summary>
    public static List<T> Add<T>(List<T>? list, T value)
    {
        list ??= [];
        list.Add(value);
        return list;
    }

    public static void WriteProto<T>(ProtoBuffer proto, int field, List<T>? list, ProtoValueWriter<T> write)
    {
        foreach (T value in CollectionsMarshal.AsSpan(list))
        {
            write(proto, field, value);
        }
    }

    /// <param name="normalizes">Passed on to <paramref name="clone"/>.</param>
    public static List<T>? Clone<T>(List<T>? list, bool normalizes, bool dropsEmpty, Func<T, bool, T>? clone = null)
    {
        if (list is null || (dropsEmpty && list.Count == 0))
        {
            return null;
        }

        var copy = new List<T>(list.Count);
        foreach (T value in list)
        {
            copy.Add(clone is null ? value : clone(value, normalizes));
        }

        return copy;
    }

    public static bool AreEqual<T>(List<T>? left, List<T>? right, Func<T, T, bool> areEqual)
    {
        int count = left?.Count ?? 0;
        if (count != (right?.Count ?? 0))
        {
            return false;
        }

        for (int index = 0; index < count; index++)
        {
            if (!areEqual(left![index], right![index]))
            {
                return false;
            }
        }

        return true;
    }
}

using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store.Collections.Json;

namespace Keelson.Store.Collections;

/// <summary>Stores values as JSON, and refuses a value that would not come back as it was put.</summary>
internal sealed class JsonValueSerializer<T> : IValueSerializer<T>
{
    private static readonly ConditionalWeakTable<JsonTypeInfo<T>, JsonValueSerializer<T>> Known = [];

    private readonly JsonTypeInfo<T> _given;

    /// <summary>Whether the contract cannot report its doubts, so that every value must be read back.</summary>
    private readonly bool _checksEveryValue;

    private JsonValueSerializer(JsonTypeInfo<T> given)
    {
        _given = given;
        TypeInfo = StoredContracts.Derive(given) ?? given;
        _checksEveryValue = TypeInfo == given || typeof(T) == typeof(object);
    }

    /// <summary>The contract that is really used. It also reads private setters, fields and get-only members.</summary>
    public JsonTypeInfo<T> TypeInfo { get; }

    public KnownMembers Members => field ??= KnownMembers.Of(TypeInfo);

    /// <summary>The serializer for a program's contract, which is examined only once and is not changed.</summary>
    public static JsonValueSerializer<T> For(JsonTypeInfo<T> typeInfo) =>
        Known.GetValue(typeInfo, static given => new JsonValueSerializer<T>(given));

    /// <exception cref="ArgumentException">The value would not come back whole.</exception>
    public Bytes Serialize(T value)
    {
        long doubts = Doubts.Count;
        byte[] json;
        try
        {
            json = JsonSerializer.SerializeToUtf8Bytes(value, TypeInfo);
        }
        catch (Exception failure) when (failure is not (OutOfMemoryException or OperationCanceledException))
        {
            ValueFault cause = new FaultSearch(TryWrite).Find(value, TypeInfo)
                ?? ValueFault.Failed(value, TypeInfo, failure);
            throw new ArgumentException(cause.Describe(typeof(T)), nameof(value), failure);
        }

        bool isDoubtful = _checksEveryValue || Doubts.Count != doubts;
        ValueFault? fault = HasEscapedReplacement(json)
            ? new FaultSearch(FindLoneSurrogate).Find(value, TypeInfo)
            : null;
        fault ??= isDoubtful ? ReadBack(value, json) : null;
        return fault is null ? json : throw new ArgumentException(fault.Describe(typeof(T)), nameof(value));
    }

    public T Deserialize(Bytes bytes) => Read(bytes.Span, out _);

    private T Read(ReadOnlySpan<byte> json, out NotSupportedException? obstacle)
    {
        obstacle = null;
        try
        {
            // The text "null" is the null that a program has stored in a collection of a nullable type.
            return JsonSerializer.Deserialize(json, TypeInfo)!;
        }
        catch (NotSupportedException failure) when (TypeInfo != _given)
        {
            // A member that the program's own contract skips has a type that cannot be created. Earlier releases
            // stored such items, and read them with that contract.
            obstacle = failure;
            return JsonSerializer.Deserialize(json, _given)!;
        }
    }

    private ValueFault? ReadBack(T value, byte[] json)
    {
        try
        {
            T copy = Read(json, out NotSupportedException? obstacle);
            if (new CopyComparison().Compare(value, copy, TypeInfo) is null)
            {
                return null;
            }

            // Writing has called the computed members of the value, which may have filled caches that the copy lacks.
            ValueFault? fault = new CopyComparison().Compare(value, WithFilledCaches(copy), TypeInfo);
            return fault is not null && obstacle is not null ? FindUnreadable(value, obstacle) : fault;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return FindUnreadable(value, failure);
        }
    }

    private T WithFilledCaches(T copy)
    {
        try
        {
            JsonSerializer.SerializeToUtf8Bytes(copy, TypeInfo);
        }
        catch (Exception)
        {
            // A computed member may fail on an incomplete copy. The comparison names what is missing.
        }

        return copy;
    }

    private ValueFault FindUnreadable(T value, Exception failure) =>
        new FaultSearch(TryWriteAndRead, testsReading: true).Find(value, TypeInfo)
        ?? ValueFault.Failed(value, TypeInfo, failure);

    private static ValueFault? TryWrite(object? part, JsonTypeInfo contract)
    {
        JsonSerializer.SerializeToUtf8Bytes(part, contract);
        return null;
    }

    private static ValueFault? TryWriteAndRead(object? part, JsonTypeInfo contract)
    {
        JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(part, contract), contract);
        return null;
    }

    /// <summary>
    /// The serializer writes a lone surrogate as an escaped U+FFFD. Only the relaxed encoder leaves a real U+FFFD
    /// unescaped, and so tells the two apart.
    /// </summary>
    private static ValueFault? FindLoneSurrogate(object? part, JsonTypeInfo contract)
    {
        var json = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(json, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        JsonSerializer.Serialize(writer, part, contract);
        return HasEscapedReplacement(json.WrittenSpan) ? ValueFault.LoneSurrogate : null;
    }

    private static bool HasEscapedReplacement(ReadOnlySpan<byte> json)
    {
        // Skip two bytes, since the second may be an escaped backslash.
        for (int escape; (escape = json.IndexOf((byte)'\\')) >= 0; json = json[(escape + 2)..])
        {
            if (json[escape..].StartsWith(@"\uFFFD"u8))
            {
                return true;
            }
        }

        return false;
    }
}

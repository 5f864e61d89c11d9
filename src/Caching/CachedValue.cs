using System.Buffers;
using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace Keelson.Caching;

/// <summary>A value for many callers. Each gets an object of its own, unless nobody can change it.</summary>
internal sealed class CachedValue<T>
{
    /// <summary>The same types as in Microsoft's ImmutableTypeCache.cs.</summary>
    private static readonly bool IsImmutable = typeof(T) == typeof(string)
        || !RuntimeHelpers.IsReferenceOrContainsReferences<T>()
        || (Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T)) is { IsSealed: true } type
            && type.GetCustomAttribute<ImmutableObjectAttribute>() is { Immutable: true };

    private readonly T _shared = default!;
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly IHybridCacheSerializer<T>? _serializer;

    /// <summary>An object that is decoded already, for the first caller.</summary>
    private StrongBox<T>? _untaken;

    /// <summary>A value that all callers share as it is.</summary>
    public CachedValue(T shared)
    {
        _shared = shared;
    }

    private CachedValue(ReadOnlyMemory<byte> bytes, IHybridCacheSerializer<T> serializer)
    {
        _bytes = bytes;
        _serializer = serializer;
    }

    public static CachedValue<T> Of(T value, ReadOnlyMemory<byte> bytes, IHybridCacheSerializer<T> serializer) =>
        IsImmutable ? new(value) : new(bytes, serializer);

    /// <summary>Decodes the bytes at once, so that it throws if they are not of this type.</summary>
    public static CachedValue<T> Read(ReadOnlyMemory<byte> bytes, IHybridCacheSerializer<T> serializer)
    {
        T value = serializer.Deserialize(new ReadOnlySequence<byte>(bytes));
        return IsImmutable ? new(value) : new(bytes, serializer) { _untaken = new StrongBox<T>(value) };
    }

    public T Take() =>
        _serializer is null ? _shared
        : _untaken is not null && Interlocked.Exchange(ref _untaken, null) is { } first ? first.Value!
        : _serializer.Deserialize(new ReadOnlySequence<byte>(_bytes));
}

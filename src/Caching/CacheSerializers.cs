using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Caching;

/// <summary>
/// Finds a type's serializer in Microsoft's order: its own, or that of the last factory that has one.
/// </summary>
internal sealed class CacheSerializers(IServiceProvider services)
{
    private readonly ConcurrentDictionary<Type, object> _found = new();

    public IHybridCacheSerializer<T> Of<T>() =>
        (IHybridCacheSerializer<T>)_found.GetOrAdd(typeof(T), static (_, self) => self.Find<T>(), this);

    public byte[] Serialize<T>(T value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        Of<T>().Serialize(value, buffer);
        return buffer.WrittenSpan.ToArray();
    }

    private IHybridCacheSerializer<T> Find<T>()
    {
        if (services.GetService<IHybridCacheSerializer<T>>() is { } own)
        {
            return own;
        }

        foreach (IHybridCacheSerializerFactory factory in
            services.GetServices<IHybridCacheSerializerFactory>().Reverse())
        {
            if (factory.TryCreateSerializer(out IHybridCacheSerializer<T>? created))
            {
                return created;
            }
        }

        throw new InvalidOperationException(
            $"expected a serializer for {typeof(T)}, found none: add one with the builder's AddSerializer");
    }
}

namespace Keelson.Store;

/// <summary>Turns the values of a <see cref="StoreCollection{T}"/> into bytes and back.</summary>
public interface IValueSerializer<T>
{
    /// <summary>The bytes that are stored. The store keeps the array: it must not be changed afterwards.</summary>
    Bytes Serialize(T value);

    /// <summary>The value of bytes that were stored.</summary>
    T Deserialize(Bytes bytes);
}

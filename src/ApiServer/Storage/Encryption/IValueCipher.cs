namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>Makes and reads what follows the prefix of a stored value. Any number of threads may use it.</summary>
internal interface IValueCipher
{
    /// <summary>Upstream's words, as those of all errors here (apiserver, pkg/storage/value/encrypt).</summary>
    const string TooShort = "the stored data was shorter than the required size";

    /// <param name="key">The object's key in the store; some ciphers bind the value to it.</param>
    Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain);

    Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored);
}

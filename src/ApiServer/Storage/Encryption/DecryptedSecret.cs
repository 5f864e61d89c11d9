namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>The result of having a plugin decrypt a secret.</summary>
/// <param name="Cipher">Null if there is an error.</param>
/// <param name="KeyHash">The hash of the id of the plugin's key.</param>
/// <param name="Error">Null if there is a cipher.</param>
internal sealed record DecryptedSecret(IValueCipher? Cipher, string KeyHash, string? Error = null, long Timestamp = 0);

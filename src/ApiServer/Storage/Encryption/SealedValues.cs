using System.Text;
using Google.Protobuf;
using Keelson.ApiServer.Storage.Encryption.Messages;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// Upstream's limits for what a plugin adds to a value; it would not read a value beyond them (apiserver,
/// pkg/storage/value/encrypt/envelope/kmsv2/envelope.go).
/// </summary>
internal static class SealedValues
{
    private const int FieldBytesMax = 1 << 10;
    private const int AnnotationBytesMax = 32 << 10;

    /// <summary>Null if the bytes are no such message.</summary>
    public static SealedValue? Parse(ReadOnlySpan<byte> stored)
    {
        try
        {
            return SealedValue.Parser.ParseFrom(stored);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    public static string? ValidateKeyId(string id) => ValidateSize("keyID", Encoding.UTF8.GetByteCount(id));

    public static string? FindError(this SealedValue head) => !Enum.IsDefined(head.SecretType)
        ? $"unknown encryptedDEKSourceType: {(int)head.SecretType}"
        : ValidateSize("encrypted DEK source", head.SealedSecret.Length) ?? ValidateKeyId(head.KeyId)
            ?? ValidateAnnotations(head);

    public static string HashOf(string keyId) => EncryptionRules.HashOf(Encoding.UTF8.GetBytes(keyId));

    private static string? ValidateSize(string name, int bytes) => bytes == 0 ? $"{name} is empty"
        : bytes > FieldBytesMax ? $"{name} is {bytes} bytes, which exceeds the max size of {FieldBytesMax}"
        : null;

    private static string? ValidateAnnotations(SealedValue head) =>
        head.Annotations.Keys.Any(static name => Names.FaultsOfFullDomain(name).Count > 0)
            ? "the name of an annotation is not a fully qualified domain name"
        : head.Annotations.Sum(static pair => pair.Key.Length + pair.Value.Length) is > AnnotationBytesMax and var bytes
            ? $"total size of annotations is {bytes}, which exceeds the max size of {AnnotationBytesMax}"
        : null;
}

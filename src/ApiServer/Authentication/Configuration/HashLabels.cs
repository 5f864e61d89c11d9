using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>Metric labels that identify a file, an issuer or a server without revealing it.</summary>
internal static class HashLabels
{
    public static KeyValuePair<string, object?> Server { get; } = Of("apiserver_id_hash", IdOf(Dns.GetHostName()));

    public static KeyValuePair<string, object?> Of(string name, string text) =>
        new(name, HashOf(Encoding.UTF8.GetBytes(text)));

    public static string HashOf(byte[] content) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(content))}";

    /// <summary>
    /// The ID of a kube-apiserver on that host, so that its series go on after a migration (apiserver,
    /// pkg/server/config.go: NewConfig).
    /// </summary>
    private static string IdOf(string host)
    {
        byte[] hash = SHA256.HashData([.. WithLength(Encoding.UTF8.GetBytes(host)), .. WithLength("kube-apiserver"u8)]);
        UInt128 bits = BinaryPrimitives.ReadUInt128BigEndian(hash);
        // Base 32, five bits at a time from the top.
        return "apiserver-" + string.Concat(Enumerable.Range(0, 26).Select(
            digit => "abcdefghijklmnopqrstuvwxyz234567"[(int)((bits << (5 * digit)) >> 123)]));
    }

    private static byte[] WithLength(ReadOnlySpan<byte> text) => [(byte)(text.Length >> 8), (byte)text.Length, .. text];
}

using System.Security.Cryptography;

namespace Keelson.Support;

/// <summary>An API server makes an RSA key if it finds none, which takes longer than the rest of its start.</summary>
public static class SharedTokenKey
{
    public static string Pem { get; } = Create();

    /// <summary>Gives the key to a data directory that has its folder <c>pki</c>.</summary>
    public static void WriteTo(string directory) =>
        File.WriteAllText(Path.Combine(directory, "pki", "service-accounts.key"), Pem);

    private static string Create()
    {
        using var key = RSA.Create(2048);
        return key.ExportPkcs8PrivateKeyPem();
    }
}

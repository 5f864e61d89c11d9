using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.ApiServer;

/// <summary>
/// The machine's root certificates, in a process that hides them from .NET. On Linux, .NET parses all of them for its
/// first chain, even one with its own roots, which takes longer than the rest of a start (dotnet/runtime,
/// OpenSslCachedSystemStoreProvider.cs).
/// </summary>
public static class MachineRoots
{
    private static Lazy<X509Certificate2Collection>? _deferred;

    /// <summary>Null if .NET has them.</summary>
    internal static X509Certificate2Collection? Deferred => _deferred?.Value;

    /// <summary>
    /// Webhooks and aggregated APIs without a caBundle will be verified with these files, which are read for the first
    /// such call.
    /// </summary>
    public static void Defer(IEnumerable<string> files) => _deferred = new(() => Read(files));

    private static X509Certificate2Collection Read(IEnumerable<string> files)
    {
        X509Certificate2Collection all = [];
        foreach (string file in files)
        {
            try
            {
                all.ImportFromPemFile(file);
            }
            catch (Exception exception)
                when (exception is IOException or UnauthorizedAccessException or CryptographicException)
            {
                // OpenSSL and Go skip such files too.
            }
        }

        return [.. all.DistinctBy(static root => root.GetCertHashString(HashAlgorithmName.SHA256))];
    }
}

using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Local;

/// <summary>
/// A machine without a battery clock starts in 1970. CAs that are made then have expired as soon as the clock is set.
/// </summary>
internal static class UnsetClock
{
    public const string Advice = "set it, with `timedatectl set-ntp true` or `date --set`";

    /// <summary>Null if the clock may be right.</summary>
    public static string? FindError(DateTimeOffset now) =>
        now < Authority.Epoch ? $"the clock says {now:u}, which is before this program was made" : null;

    /// <summary>
    /// Refuses to make CAs while the clock is unset. Those that an earlier version has made then, or while the clock
    /// was ahead, get new certificates for their keys, so that all that they have signed stays theirs.
    /// </summary>
    /// <exception cref="IOException">The directory has no CAs yet, and the clock is unset.</exception>
    public static void PrepareCAs(string directory, DateTimeOffset now)
    {
        if (FindError(now) is { } error)
        {
            if (!File.Exists(Path.Combine(directory, ClusterInfo.ServingCAFile)))
            {
                throw new IOException($"{error}, and a new cluster's certificates need the true time: {Advice}");
            }

            return;
        }

        foreach (string name in CertificateFiles.SharedFiles.Where(static name => Path.GetExtension(name) == ".crt"))
        {
            ExtendIfMisdated(Path.Combine(directory, "pki", name), now);
        }
    }

    private static void ExtendIfMisdated(string path, DateTimeOffset now)
    {
        string keyPath = Path.ChangeExtension(path, ".key");
        if (!File.Exists(path) || !File.Exists(keyPath))
        {
            return;
        }

        X509Certificate2Collection all = [];
        all.ImportFromPemFile(path);
        if (all is not [var old] || !old.Subject.StartsWith("CN=keelson-", StringComparison.Ordinal))
        {
            return;
        }

        (DateTimeOffset from, DateTimeOffset to) = (new(old.NotBefore), new(old.NotAfter));
        bool wasClockUnset = from < Authority.Epoch && to <= now;
        if (!wasClockUnset && from <= now)
        {
            return;
        }

        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(keyPath));
        using var extended = Authority.Create(old.SubjectName, key, from > now ? from : now);
        PrivateFiles.Write(path, extended.Certificate.ExportCertificatePem());
    }
}

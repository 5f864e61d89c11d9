using System.Net.Security;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc.Certificates;

/// <summary>
/// A certificate with an Ed25519 key, for TLS. OpenSSL does every handshake and knows such keys, but .NET has no class
/// for them. So the context is made for a placeholder, and then given the real certificate and key (decision 11).
/// </summary>
internal static partial class Ed25519Certificate
{
    private const string Ed25519 = "1.3.101.112";
    private const string Library = "libcrypto.so.3";
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    public static bool IsFor(X509Certificate2 certificate) => certificate.GetKeyAlgorithm() == Ed25519;

    /// <param name="intermediate">The certificates that are sent with <paramref name="own"/>.</param>
    /// <param name="keyText">PEM with the certificate's key.</param>
    /// <exception cref="CryptographicException">
    /// The key is not the certificate's, or this platform cannot use it.
    /// </exception>
    public static SslStreamCertificateContext Create(
        X509Certificate2 own, X509Certificate2Collection intermediate, string keyText)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new CryptographicException(
                $"Ed25519 keys need Linux, found {RuntimeInformation.OSDescription}: use a certificate with an ECDSA "
                + "or RSA key");
        }

        SslStreamCertificateContext context = CreatePlaceholder();
        FieldInfo? target = typeof(SslStreamCertificateContext).GetField("<TargetCertificate>k__BackingField", Private);
        FieldInfo? chain =
            typeof(SslStreamCertificateContext).GetField("<IntermediateCertificates>k__BackingField", Private);
        FieldInfo? certificate = typeof(SslStreamCertificateContext).GetField("CertificateHandle", Private);
        FieldInfo? key = typeof(SslStreamCertificateContext).GetField("KeyHandle", Private);
        if (target is null || chain is null || SafeEvpPKeyHandle.OpenSslVersion >> 28 != 3
            || certificate?.GetValue(context) is not SafeHandle shown
            || key?.GetValue(context) is not SafeHandle signing)
        {
            throw new CryptographicException(
                $"Ed25519 keys need OpenSSL 3 and .NET 11, found .NET {Environment.Version} with OpenSSL "
                + $"{SafeEvpPKeyHandle.OpenSslVersion >> 28}: use a certificate with an ECDSA or RSA key");
        }

        key.SetValue(context, ReadKey(own, keyText));
        signing.Dispose();
        nint placeholder = shown.DangerousGetHandle();
        _ = KeepCertificate(own.Handle);
        Marshal.InitHandle(shown, own.Handle);
        FreeCertificate(placeholder);
        target.SetValue(context, own);
        chain.SetValue(context, intermediate.ToList().AsReadOnly());
        return context;
    }

    private static SslStreamCertificateContext CreatePlaceholder()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = new CertificateRequest("CN=stand-in", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        return SslStreamCertificateContext.Create(certificate, null, offline: true);
    }

    private static SafeEvpPKeyHandle ReadKey(X509Certificate2 own, string text)
    {
        byte[] encoded = FindKey(text);
        var pin = GCHandle.Alloc(encoded, GCHandleType.Pinned);
        nint position = pin.AddrOfPinnedObject();
        var key = new SafeEvpPKeyHandle(DecodeKey(0, ref position, new CLong(encoded.Length)), ownsHandle: true);
        CryptographicOperations.ZeroMemory(encoded);
        pin.Free();
        if (!key.IsInvalid && CheckKey(own.Handle, key) == 1)
        {
            return key;
        }

        // Otherwise .NET's next OpenSSL call on this thread would find these errors.
        ClearErrors();
        key.Dispose();
        throw new CryptographicException("the key does not belong to the certificate");
    }

    private static byte[] FindKey(ReadOnlySpan<char> text)
    {
        for (; PemEncoding.TryFind(text, out PemFields fields); text = text[fields.Location.End..])
        {
            if (text[fields.Label] is "PRIVATE KEY")
            {
                return Convert.FromBase64String(text[fields.Base64Data].ToString());
            }
        }

        throw new CryptographicException("expected the certificate's Ed25519 key as a PRIVATE KEY, found none");
    }

    [LibraryImport(Library, EntryPoint = "d2i_AutoPrivateKey")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint DecodeKey(nint reused, ref nint position, CLong length);

    [LibraryImport(Library, EntryPoint = "X509_check_private_key")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int CheckKey(nint certificate, SafeEvpPKeyHandle key);

    [LibraryImport(Library, EntryPoint = "X509_up_ref")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int KeepCertificate(nint certificate);

    [LibraryImport(Library, EntryPoint = "X509_free")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial void FreeCertificate(nint certificate);

    [LibraryImport(Library, EntryPoint = "ERR_clear_error")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial void ClearErrors();
}

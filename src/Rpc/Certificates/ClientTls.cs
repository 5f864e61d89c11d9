using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc.Certificates;

/// <summary>
/// The TLS settings of a client that keeps them for all its connections. Their files are read again for each one.
/// </summary>
public static class ClientTls
{
    /// <param name="authorities">
    /// PEM file with the CAs that may sign the server's certificate; null for the machine's.
    /// </param>
    /// <param name="certificate">PEM file with the client's certificate; null for none.</param>
    /// <param name="key">Its key; null if the same file has it.</param>
    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public static SslClientAuthenticationOptions Read(string? authorities, string? certificate, string? key)
    {
        SslClientAuthenticationOptions options = CreateDefault();
        if (authorities is not null)
        {
            Trust(options, new CertificateFile<X509Certificate2Collection>(
                [authorities], CertificatePem.ReadAuthorities));
        }

        if (certificate is not null)
        {
            SetCertificate(options, new CertificateFile<SslStreamCertificateContext>(
                [certificate, key ?? certificate], CertificatePem.ReadPair));
        }

        return options;
    }

    /// <summary>
    /// Like <see cref="Read"/>, but makes the options anew for each connection, so that renewed intermediate
    /// certificates are sent too.
    /// </summary>
    /// <inheritdoc cref="Read"/>
    public static Func<SslClientAuthenticationOptions> Follow(string? authorities, string? certificate, string? key)
    {
        CertificateFile<X509Certificate2Collection>? trusted = authorities is null
            ? null
            : new([authorities], CertificatePem.ReadAuthorities);
        CertificateFile<SslStreamCertificateContext>? own = certificate is null
            ? null
            : new([certificate, key ?? certificate], CertificatePem.ReadPair);
        return () =>
        {
            SslClientAuthenticationOptions options = CreateDefault();
            options.ClientCertificateContext = own?.Current;
            if (trusted is not null)
            {
                Trust(options, trusted);
            }

            return options;
        };
    }

    /// <summary>Turns off the verification of the server's certificate.</summary>
    [SuppressMessage("Security", "CA5359", Justification = "The user asks for it by a name that says so.")]
    public static void AcceptAny(SslClientAuthenticationOptions options) =>
        options.RemoteCertificateValidationCallback = static (_, _, _, _) => true;

    /// <summary>Trusts the machine's CAs. Without a policy, .NET requests the URLs that certificates name.</summary>
    public static SslClientAuthenticationOptions CreateDefault() =>
        new() { CertificateChainPolicy = new CertificateTrust(null).CreatePolicy() };

    private static void Trust(SslClientAuthenticationOptions options, CertificateFile<X509Certificate2Collection> file)
    {
        // This policy is fixed now. The callback builds the chain again with the CAs at connection time.
        options.CertificateChainPolicy = new CertificateTrust(file.Current).CreatePolicy();
        options.RemoteCertificateValidationCallback = (_, presented, chain, errors) =>
            FindError(new CertificateTrust(file.Current), presented as X509Certificate2, chain, errors) is { } error
                ? throw error
                : true;
    }

    private static AuthenticationException? FindError(
        CertificateTrust trust, X509Certificate2? presented, X509Chain? known, SslPolicyErrors errors)
    {
        using var chain = new X509Chain { ChainPolicy = trust.CreatePolicy() };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(Authority.ServerAuthentication));
        chain.ChainPolicy.ExtraStore.AddRange(known?.ChainPolicy.ExtraStore ?? []);
        bool isValid = presented is not null && chain.Build(presented);
        SslPolicyErrors others = errors & ~SslPolicyErrors.RemoteCertificateChainErrors;
        return trust.FindRefusal(
            presented, chain, isValid ? others : others | SslPolicyErrors.RemoteCertificateChainErrors);
    }

    private static void SetCertificate(
        SslClientAuthenticationOptions options, CertificateFile<SslStreamCertificateContext> file)
    {
        if (file.Current.IntermediateCertificates.Count > 0 || Ed25519Certificate.IsFor(file.Current.TargetCertificate))
        {
            // Only this setting sends intermediates and accepts an Ed25519 key, but it does not follow renewals.
            options.ClientCertificateContext = file.Current;
        }
        else
        {
            options.LocalCertificateSelectionCallback = (_, _, _, _, _) => file.Current.TargetCertificate;
        }
    }
}

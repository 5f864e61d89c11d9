using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;

namespace Keelson.Validation.Cluster;

/// <summary>
/// kubernetes, pkg/apis/certificates/validation: ValidateCertificateSigningRequestCreate,
/// ValidateCertificateSigningRequestStatusUpdate. An Ed25519 signature is left to the API server.
/// </summary>
internal sealed class CertificateSigningRequestRules : RulesOf<CertificateSigningRequest>
{
    private const int SecondsMin = 600;
    private const string Approved = "Approved";
    private const string Denied = "Denied";

    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Conditions = FieldPath.Of("status", "conditions");

    internal static readonly string[] Usages =
    [
        "any", "cert sign", "client auth", "code signing", "content commitment", "crl sign", "data encipherment",
        "decipher only", "digital signature", "email protection", "encipher only", "ipsec end system",
        "ipsec tunnel", "ipsec user", "key agreement", "key encipherment", "microsoft sgc", "netscape sgc",
        "ocsp signing", "s/mime", "server auth", "signing", "timestamping",
    ];

    protected override void Check(CertificateSigningRequest value, FieldFaults errors)
    {
        CertificateSigningRequestSpec spec = value.Spec;
        CheckRequest(spec.Request, errors);
        CheckUsages(spec.Usages ?? [], errors);
        if (spec.SignerName == "kubernetes.io/legacy-unknown")
        {
            errors.Invalid(
                Spec.Child("signerName"), spec.SignerName, "the legacy signerName is not allowed via this API version");
        }
        else
        {
            SignerRules.Check(spec.SignerName, Spec.Child("signerName"), errors);
        }

        if (spec.ExpirationSeconds < SecondsMin)
        {
            errors.Invalid(
                Spec.Child("expirationSeconds"),
                spec.ExpirationSeconds,
                "may not specify a duration less than 600 seconds (10 minutes)");
        }

        CheckConditions(value.Status.Conditions ?? [], errors);
    }

    protected override void CheckStatusChange(
        CertificateSigningRequest value, CertificateSigningRequest before, FieldFaults errors)
    {
        CheckConditions(value.Status.Conditions ?? [], errors);
        foreach (string type in (ReadOnlySpan<string>)[Approved, Denied, "Failed"])
        {
            if (Count(value, type) < Count(before, type))
            {
                errors.Forbidden(Conditions, $"updates may not remove a condition of type \"{type}\"");
            }
        }

        byte[] certificate = before.Status.Certificate ?? [];
        if (value.Status.Certificate is { Length: > 0 } issued && !certificate.AsSpan().SequenceEqual(issued))
        {
            errors.Strict.InvalidIf(
                FieldPath.Of("status", "certificate"),
                "<certificate data>",
                ValidateChain(Encoding.UTF8.GetString(issued)));
        }

        if (certificate.Length > 0 && !certificate.AsSpan().SequenceEqual(value.Status.Certificate))
        {
            errors.Forbidden(
                FieldPath.Of("status", "certificate"), "updates may not modify existing certificate content");
        }
    }

    private static int Count(CertificateSigningRequest value, string type) =>
        value.Status.Conditions?.Count(condition => condition.Type == type) ?? 0;

    private static void CheckUsages(List<string> usages, FieldFaults errors)
    {
        if (usages.Count == 0)
        {
            errors.Required(Spec.Child("usages"));
        }

        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < usages.Count; index++)
        {
            FieldPath field = Spec.Child("usages").At(index);
            if (!Usages.Contains(usages[index]))
            {
                errors.NotSupported(field, usages[index], Usages);
            }

            if (!seen.Add(usages[index]))
            {
                errors.Duplicate(field, usages[index]);
            }
        }
    }

    private static void CheckConditions(List<CertificateSigningRequestCondition> conditions, FieldFaults errors)
    {
        HashSet<string> types = new(StringComparer.Ordinal);
        for (int index = 0; index < conditions.Count; index++)
        {
            string type = conditions[index].Type;
            FieldPath field = Conditions.At(index).Child("type");
            string? other = type == Approved ? Denied : type == Denied ? Approved : null;
            if (other is not null && types.Contains(other))
            {
                errors.Invalid(Conditions, type, "Approved and Denied conditions are mutually exclusive");
            }

            if (!types.Add(type))
            {
                errors.Duplicate(field, type);
            }

            errors.Strict.Require(field, type);
            string status = conditions[index].Status;
            bool isFinal = type is Approved or Denied or "Failed";
            FieldFaults target = isFinal && status is not ("" or "Unknown") ? errors : errors.Strict;
            target.RequireOneOf(
                Conditions.At(index).Child("status"), status, isFinal ? ["True"] : ["False", "True", "Unknown"]);
        }
    }

    private static void CheckRequest(byte[]? pem, FieldFaults errors)
    {
        FieldPath field = Spec.Child("request");
        FieldValue shown = pem is null ? FieldValue.Null : Convert.ToBase64String(pem);
        if (PemBlock.FindAll(Encoding.UTF8.GetString(pem ?? [])).FirstOrDefault()?.Type != "CERTIFICATE REQUEST")
        {
            errors.Invalid(field, shown, "PEM block type must be CERTIFICATE REQUEST");
        }
        else if (ValidateSignature(pem ?? []) is { } error)
        {
            errors.Strict.Invalid(field, shown, error);
        }
    }

    private static string? ValidateSignature(byte[] pem) =>
        SigningRequest.Read(pem) is not { } request ? "asn1: syntax error: expected a PKCS #10 request"
        : request.IsEd25519 || request.FindSignatureError(ed25519: null) is not { } error ? null
        : error != SigningRequest.WrongSignature ? "x509: cannot verify signature: algorithm unimplemented"
        : request.Key.Oid.FriendlyName == "RSA" ? "crypto/rsa: verification error"
        : "x509: ECDSA verification failure";

    private static string? ValidateChain(string text)
    {
        string? error = "must contain at least one CERTIFICATE PEM block";
        foreach (PemBlock block in PemBlock.FindAll(text))
        {
            string type = block.Type;
            error = type != "CERTIFICATE" ? $"only CERTIFICATE PEM blocks are allowed, found \"{type}\""
                : block.HasHeaders ? "no PEM block headers are permitted"
                : string.IsNullOrWhiteSpace(block.Data) ? "found CERTIFICATE PEM block containing 0 certificates"
                : null;
            if (error is not null)
            {
                return error;
            }

            try
            {
                X509Certificate2.CreateFromPem(block.WithoutHeaders).Dispose();
            }
            catch (CryptographicException)
            {
                return "x509: malformed certificate";
            }
        }

        return error;
    }
}

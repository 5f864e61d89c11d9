using Keelson.Controllers.Plans;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Keelson.Controllers.Certificates;

/// <summary>Signs approved requests (kubernetes, pkg/controller/certificates/signer).</summary>
internal static class SigningPlan
{
    /// <summary>For lifetimes shorter than this, backdating does not count against the lifetime.</summary>
    private static readonly TimeSpan ShortLifetime = TimeSpan.FromHours(8);

    public static Plan Of(CertificateSigningRequest value, SigningAuthorities cas, DateTimeOffset now)
    {
        List<CertificateSigningRequestCondition> conditions = value.Status.Conditions ?? [];
        if (value.Status.Certificate is { Length: > 0 } || cas.Find(value.Spec.SignerName) is not { } ca
            || !conditions.Exists(static condition => condition.Type == "Approved")
            || conditions.Exists(static condition => condition.Type is "Denied" or "Failed"))
        {
            return Plan.Nothing;
        }

        var end = new DateTimeOffset(ca.NotAfter);
        if (end <= now)
        {
            string message = $"the CA of {value.Spec.SignerName} has expired: give the controllers a new one";
            return new Plan { Events = [PlannedEvent.Warning(value, "SignerExpired", message)] };
        }

        CertificateSigningRequest next = value.Clone();
        SigningRequest? request = SigningRequest.Read(value.Spec.Request);
        string? error = request is null
            ? "spec.request is not a PEM-encoded certificate request"
            : SignerPolicy.FindError(value.Spec, request) ?? request.FindSignatureError(VerifyEd25519);
        if (error is null)
        {
            TimeSpan lifetime = LifetimeOf(value.Spec, cas.Lifetime);
            next.Status.Certificate = IssuedCertificates.Sign(
                request!, value.Spec.Usages ?? [], ca, now - SigningRequest.Backdating,
                lifetime < end - now ? now + lifetime : end);
        }
        else
        {
            next.Status.Conditions!.Add(
                new() { Type = "Failed", Status = "True", Reason = "SignerValidationFailure", Message = error });
        }

        return new Plan { Writes = [new Write.UpdateStatus(next)] };
    }

    private static bool VerifyEd25519(byte[] key, byte[] message, byte[] signature) =>
        Ed25519.Verify(signature, 0, key, 0, message, 0, message.Length);

    private static TimeSpan LifetimeOf(CertificateSigningRequestSpec spec, TimeSpan longest)
    {
        TimeSpan lifetime = spec.ExpirationSeconds is { } seconds && seconds < longest.TotalSeconds
            ? TimeSpan.FromSeconds(seconds)
            : longest;
        return lifetime < ShortLifetime ? lifetime : lifetime - SigningRequest.Backdating;
    }
}

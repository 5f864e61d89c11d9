using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;
using Keelson.Objects.Rules;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/certificates/certificates/strategy.go.</summary>
internal sealed class CertificateSigningRequestStrategy : StatusStrategy<CertificateSigningRequest>
{
    private const string Approved = "Approved";
    private const string Denied = "Denied";

    private readonly TimeProvider _time;

    public CertificateSigningRequestStrategy(TimeProvider time)
        : base(static (to, from) => to.Status = from.Status)
    {
        _time = time;
        ErrorsOfName = Names.FaultsOfPathSegment;
    }

    /// <summary>Records the user that sends the request; signers rely on it.</summary>
    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        base.PrepareCreate(value, request);
        CertificateSigningRequestSpec spec = ((CertificateSigningRequest)value).Spec;
        Objects.AuthenticationV1.UserInfo user = request.User.ToDocument();
        spec.Username = user.Username;
        spec.Uid = user.Uid;
        spec.Groups = user.Groups;
        spec.Extra = user.Extra;
    }

    /// <summary>The spec is immutable.</summary>
    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        ((CertificateSigningRequest)value).Spec = ((CertificateSigningRequest)before).Spec;
    }

    /// <summary>
    /// Signers add the certificate. The status may not approve or deny: existing Approved and Denied conditions are
    /// kept, and new ones are refused.
    /// </summary>
    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        var after = (CertificateSigningRequest)base.PrepareStatus(value, before);
        List<CertificateSigningRequestCondition> conditions = after.Status.Conditions ?? [];
        List<CertificateSigningRequestCondition> old = ConditionsOf(before);
        Dictionary<string, int> counts = new(conditions.CountBy(static condition => condition.Type));
        for (int index = 0; index < conditions.Count; index++)
        {
            CertificateSigningRequestCondition sent = conditions[index];
            bool isKept = IsDecision(sent) && counts[sent.Type] == 1;
            conditions[index] = isKept ? old.Find(condition => condition.Type == sent.Type) ?? sent : sent;
        }

        FillTimes(conditions, old);
        return after;
    }

    /// <summary>The "approval" subresource, where requests are approved or denied.</summary>
    public override KubernetesObject PrepareSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before)
    {
        var after = (CertificateSigningRequest)value;
        List<CertificateSigningRequestCondition> conditions = after.Status.Conditions ?? [];
        var old = ((CertificateSigningRequest)before).Clone();
        FillTimes(conditions, old.Status.Conditions ?? []);
        after.Spec = old.Spec;
        after.Status = old.Status;
        after.Status.Conditions = conditions;
        return after;
    }

    public override IReadOnlyList<FieldFault> Check(
        KubernetesObject value, KubernetesObject? before, WriteRequest request)
    {
        var errors = new FieldFaults { Features = request.Features };
        byte[] pem = ((CertificateSigningRequest)value).Spec.Request ?? [];
        if (before is null && SigningRequest.Read(pem) is { IsEd25519: true } signed
            && signed.FindSignatureError(VerifyEd25519) is not null)
        {
            errors.Strict.Invalid(
                FieldPath.Of("spec", "request"), Convert.ToBase64String(pem), "x509: Ed25519 verification failure");
        }

        return [.. errors.All, .. base.Check(value, before, request)];
    }

    /// <summary>kubernetes, pkg/apis/certificates/validation: validateCertificateSigningRequestUpdate.</summary>
    public override IReadOnlyList<FieldFault> CheckSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before)
    {
        if (request.Subresource != "status")
        {
            return KindRules.CheckStatus(value, before, request.Features);
        }

        var errors = new FieldFaults();
        foreach (string type in (ReadOnlySpan<string>)[Approved, Denied])
        {
            int count = ConditionsOf(value).Count(each => each.Type == type);
            int known = ConditionsOf(before).Count(each => each.Type == type);
            if (count > known)
            {
                errors.Forbidden(
                    FieldPath.Of("status").Child("conditions"), $"updates may not add a condition of type \"{type}\"");
            }
        }

        return errors.All;
    }

    private static bool VerifyEd25519(byte[] key, byte[] message, byte[] signature) =>
        Ed25519.Verify(signature, 0, key, 0, message, 0, message.Length);

    private static List<CertificateSigningRequestCondition> ConditionsOf(KubernetesObject value) =>
        ((CertificateSigningRequest)value).Status.Conditions ?? [];

    private static bool IsDecision(CertificateSigningRequestCondition condition) =>
        condition.Type is Approved or Denied;

    /// <summary>Fills in missing times of conditions.</summary>
    private void FillTimes(
        List<CertificateSigningRequestCondition> conditions, List<CertificateSigningRequestCondition> old)
    {
        DateTimeOffset now = ObjectLifecycle.Now(_time);
        foreach (CertificateSigningRequestCondition condition in conditions)
        {
            CertificateSigningRequestCondition? previous = old.Find(other => other.Type == condition.Type);
            condition.LastUpdateTime ??= now;
            condition.LastTransitionTime ??= previous?.Status == condition.Status ? previous.LastTransitionTime : now;
        }
    }
}

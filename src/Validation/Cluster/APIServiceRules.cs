using Keelson.Objects.ApiregistrationV1;

namespace Keelson.Validation.Cluster;

/// <summary>kube-aggregator, pkg/apis/apiregistration/validation: ValidateAPIService.</summary>
internal sealed class APIServiceRules : RulesOf<APIService>
{
    private const int GroupPriorityMax = 20000;
    private const int VersionPriorityMax = 1000;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(APIService value, FieldFaults errors)
    {
        APIServiceSpec spec = value.Spec;
        string name = $"{spec.Version}.{spec.Group}";
        CheckName("generateName", value.Metadata.GenerateName, name, errors);
        CheckName("name", value.Metadata.Name, name, errors);
        if (spec.Group.Length > 0)
        {
            errors.InvalidIf(Spec.Child("group"), spec.Group, Names.FaultsOfSubdomain(spec.Group));
        }
        else if (spec.Version != "v1")
        {
            errors.Required(
                Spec.Child("group"), "only v1 may have an empty group and it better be legacy kube");
        }

        errors.InvalidIf(Spec.Child("version"), spec.Version, Names.FaultsOfDns1035Label(spec.Version));
        if (spec.GroupPriorityMinimum is <= 0 or > GroupPriorityMax)
        {
            errors.Invalid(
                Spec.Child("groupPriorityMinimum"),
                spec.GroupPriorityMinimum,
                $"must be positive and less than {GroupPriorityMax}");
        }

        if (spec.VersionPriority is <= 0 or > VersionPriorityMax)
        {
            errors.Invalid(
                Spec.Child("versionPriority"),
                spec.VersionPriority,
                $"must be positive and less than {VersionPriorityMax}");
        }

        CheckTrust(spec, errors);
        if (spec.Service?.Port is { } port && NetworkRules.ValidatePort(port) is { } error)
        {
            errors.Strict.Invalid(Spec.Child("service").Child("port"), port, $"port is not valid: {error}");
        }
    }

    protected override void CheckStatusChange(APIService value, APIService before, FieldFaults errors)
    {
        foreach ((int index, APIServiceCondition condition) in (value.Status.Conditions ?? []).Index())
        {
            FieldPath field = FieldPath.Of("status", "conditions").At(index).Child("status");
            errors.Strict.AllowOnly(field, condition.Status, "True", "False", "Unknown");
        }
    }

    /// <summary>
    /// A name that is not a valid path segment already gets an error for that, and no second one here.
    /// </summary>
    private static void CheckName(string field, string found, string wanted, FieldFaults errors)
    {
        if (found.Length > 0 && found != wanted && Names.FaultsOfPathSegment(found).Count == 0)
        {
            errors.Invalid(
                FieldPath.Of("metadata", field),
                found,
                $"must be `spec.version+\".\"+spec.group`: {GoStrings.Quote(wanted)}");
        }
    }

    /// <summary>API groups of the server itself are not reached over the network and need no certificate.</summary>
    private static void CheckTrust(APIServiceSpec spec, FieldFaults errors)
    {
        int bytes = spec.CaBundle?.Length ?? 0;
        if (spec.Service is null && bytes > 0)
        {
            errors.Invalid(
                Spec.Child("caBundle"), $"{bytes} bytes", "local APIServices may not have a caBundle");
        }

        if (spec.InsecureSkipTLSVerify && (spec.Service is null || bytes > 0))
        {
            errors.Invalid(
                Spec.Child("insecureSkipTLSVerify"),
                true,
                spec.Service is null
                    ? "local APIServices may not have insecureSkipTLSVerify"
                    : "may not be true if caBundle is present");
        }
    }
}

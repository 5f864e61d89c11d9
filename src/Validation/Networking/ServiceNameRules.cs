namespace Keelson.Validation.Networking;

/// <summary>From 1.36 on, the name of a Service may begin with a digit.</summary>
internal static class ServiceNameRules
{
    public static Func<string, IReadOnlyList<string>> RuleOf(FeatureSet features) =>
        features.Has(Feature.RelaxedServiceNameValidation) ? Names.FaultsOfDnsLabel : Names.FaultsOfDns1035Label;
}

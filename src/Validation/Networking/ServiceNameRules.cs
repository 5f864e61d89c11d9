namespace Keelson.Validation.Networking;

/// <summary>From 1.36 on, the name of a Service may begin with a digit.</summary>
internal static class ServiceNameRules
{
    public static Func<string, IReadOnlyList<string>> RuleOf(KubernetesVersion version) =>
        version >= KubernetesVersion.V136 ? Names.FaultsOfDnsLabel : Names.FaultsOfDns1035Label;
}

using System.CommandLine;

namespace Keelson.Cli.Tools;

/// <summary>The admission that can be turned off, under kube-apiserver's names.</summary>
internal static class AdmissionFlags
{
    public static Option<string?> Disabled { get; } = new Option<string?>("--disable-admission-plugins")
    {
        Description = "For a cluster without a node controller: new nodes get pods at once.",
    }.AcceptOnlyFromAmong("TaintNodesByCondition");

    public static bool TaintsNewNodes(ParseResult flags) => flags.GetValue(Disabled) is null;
}

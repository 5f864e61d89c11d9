using System.CommandLine;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>The admission that can be turned off, under kube-apiserver's names.</summary>
internal static class AdmissionFlags
{
    public static Option<string?> Disabled { get; } = Define.Flag<string?>(
        "--disable-admission-plugins", "Admission plugin to disable, for clusters without a node controller.")
        .AcceptOnlyFromAmong("TaintNodesByCondition")
        .Shared(FlagSharing.ComparedValue);

    public static bool TaintsNewNodes(ParseResult flags) => flags.GetValue(Disabled) is null;
}

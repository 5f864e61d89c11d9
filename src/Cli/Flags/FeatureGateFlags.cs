using Keelson.ApiServer;
using Keelson.Base.Codec;
using Keelson.Objects;

namespace Keelson.Cli.Flags;

/// <summary>
/// --feature-gates and --runtime-config. Keelson has one set of features and APIs for each version, so it accepts the
/// settings that describe that set.
/// </summary>
internal static class FeatureGateFlags
{
    private const string Served = """
        v1 api/v1 api/ga autoscaling/v2 apps/v1 autoscaling/v1 batch/v1 policy/v1 admissionregistration.k8s.io/v1
        apiextensions.k8s.io/v1 apiregistration.k8s.io/v1 authentication.k8s.io/v1 authorization.k8s.io/v1
        certificates.k8s.io/v1 coordination.k8s.io/v1 discovery.k8s.io/v1 events.k8s.io/v1
        flowcontrol.apiserver.k8s.io/v1 networking.k8s.io/v1 node.k8s.io/v1 rbac.authorization.k8s.io/v1
        resource.k8s.io/v1 scheduling.k8s.io/v1 storage.k8s.io/v1
        """;

    private const string BetaDevices = "resource.k8s.io/v1beta2";

    private static readonly Option<string[]> Gates = Define.Flag<string[]>(
        "--feature-gates", "NAME=true or NAME=false. A setting that would change the server's features is refused.")
        .Checking(CheckGate);

    private static readonly Option<string[]> Apis = Define.Flag<string[]>(
        "--runtime-config", $"GROUP/VERSION=true or false. Only {BetaDevices} can be added, and none removed.")
        .Checking(CheckApi);

    public static void AddTo(Command command) => command.AddFlags(HelpGroup.Api, Gates, Apis);

    public static bool WantsBetaDevices(ParseResult flags) =>
        flags.ReadList(Apis).Select(ParseApi).LastOrDefault(static api => api?.Name == BetaDevices)?.IsWanted == true;

    /// <summary>Checks the gates that are on in some versions only.</summary>
    /// <exception cref="FormatException">One of them is set otherwise than the version has it.</exception>
    public static void Check(ParseResult flags, KubernetesVersion version)
    {
        foreach (string setting in flags.ReadList(Gates))
        {
            if (ParseGate(setting) is not { } gate || KubernetesGates.FirstVersionOf(gate.Name) is not { } first)
            {
                continue;
            }

            if (gate.IsWanted ? version < first : version >= first)
            {
                throw new FormatException(
                    $"{Gates.Name} has {setting}, but the feature is on from Kubernetes {first}, and {version} is "
                    + "served: remove the setting, or choose another --emulated-version");
            }
        }
    }

    private static Toggle? ParseGate(string setting) =>
        (setting.StartsWith("kube:", StringComparison.Ordinal) ? setting["kube:".Length..] : setting)
            .Split('=', StringSplitOptions.TrimEntries) is [{ Length: > 0 } name, var text]
        && GoBoolean.Parse(text) is { } isWanted ? new(name, isWanted) : null;

    private static string? CheckGate(string setting) => ParseGate(setting) is { } gate
        ? KubernetesGates.Check(gate.Name, gate.IsWanted)
        : "expected NAME=true or NAME=false";

    private static Toggle? ParseApi(string setting)
    {
        string[] parts = setting.Split('=', 2, StringSplitOptions.TrimEntries);
        bool? isWanted = parts is [_] or [_, ""] ? true : GoBoolean.Parse(parts[1]);
        return isWanted is null || parts[0].TrimStart('/').Length == 0 ? null : new(parts[0], isWanted.Value);
    }

    private static string? CheckApi(string setting) =>
        ParseApi(setting) is { } api ? CheckApi(api.Name, api.IsWanted) : "expected GROUP/VERSION=true or false";

    private static string? CheckApi(string name, bool isWanted)
    {
        // A resource may follow the version.
        string version = string.Join('/', name.TrimStart('/').Split('/').Take(name is ['/', ..] ? 1 : 2));
        bool isServed = Served.Split().Contains(version) || name == BetaDevices;
        bool isUnstable = version.Contains("alpha", StringComparison.Ordinal)
            || version.Contains("beta", StringComparison.Ordinal);
        // A part of that version could only be removed by ignoring the setting.
        return (isWanted ? isServed : isUnstable && (version != BetaDevices || name == BetaDevices))
            ? null
            : $"Keelson serves all stable APIs of Kubernetes, and of the others only {BetaDevices}, as a whole";
    }

    private sealed record Toggle(string Name, bool IsWanted);
}

using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Hosting.Cloud;
using Keelson.Hosting.Nodes;

namespace Keelson.Cli.Flags;

/// <summary>
/// Checks the paths of a command before anything starts, while it is still known which option named them. An option
/// means the same in every command that has it, so the rules go by name.
/// </summary>
internal static class PathChecks
{
    private static readonly Dictionary<string, Func<string, string?>> Rules = new()
    {
        ["--data-dir"] = FaultOfDirectory,
        ["--root-dir"] = FaultOfDirectory,
        ["--pod-logs-dir"] = FaultOfDirectory,
        ["--cni-conf-dir"] = FaultOfDirectory,
        ["--cni-bin-dir"] = FaultOfDirectory,
        ["--resolv-conf"] = FaultOfFile,
        ["--container-runtime-endpoint"] = FaultOfRuntime,
        ["--cloud-config"] = FaultOfCloud,
        ["--kubeconfig"] = FaultOfFile,
        [NodeAccessFlags.Bootstrap] = FaultOfOptionalFile,
        ["--token-auth-file"] = FaultOfFile,
        ["--authentication-config"] = FaultOfFile,
        ["--authentication-token-webhook-config-file"] = FaultOfFile,
        ["--authorization-config"] = FaultOfFile,
        ["--authorization-webhook-config-file"] = FaultOfFile,
        ["--oidc-ca-file"] = FaultOfFile,
        ["--requestheader-client-ca-file"] = FaultOfFile,
        ["--audit-policy-file"] = FaultOfFile,
        ["--audit-webhook-config-file"] = FaultOfFile,
        ["--audit-log-path"] = static path => Directory.Exists(path) ? FaultOfFile(path) : null,
        [EncryptionFlags.FileFlag] = FaultOfFile,
        ["--root-ca-file"] = FaultOfFile,
        ["--client-ca-file"] = FaultOfFile,
        ["--service-account-private-key-file"] = FaultOfFile,
        ["--cluster-signing-cert-file"] = FaultOfFile,
        ["--cluster-signing-key-file"] = FaultOfFile,
        ["--cluster-signing-kube-apiserver-client-cert-file"] = FaultOfFile,
        ["--cluster-signing-kube-apiserver-client-key-file"] = FaultOfFile,
        ["--cluster-signing-kubelet-client-cert-file"] = FaultOfFile,
        ["--cluster-signing-kubelet-client-key-file"] = FaultOfFile,
        ["--cluster-signing-kubelet-serving-cert-file"] = FaultOfFile,
        ["--cluster-signing-kubelet-serving-key-file"] = FaultOfFile,
        ["--cluster-signing-legacy-unknown-cert-file"] = FaultOfFile,
        ["--cluster-signing-legacy-unknown-key-file"] = FaultOfFile,
        ["--tls-cert-file"] = FaultOfFile,
        ["--tls-private-key-file"] = FaultOfFile,
        ["--etcd-cafile"] = FaultOfFile,
        ["--etcd-certfile"] = FaultOfFile,
        ["--etcd-keyfile"] = FaultOfFile,
    };

    /// <summary>The commands say themselves what else is wrong with these.</summary>
    private static readonly string[] PathArguments = ["data-dir", "file", "source"];

    /// <summary>For these, an empty value means "none".</summary>
    private static readonly string[] MayBeEmpty =
    [
        "--container-runtime-endpoint", "--client-ca-file", "--tls-cert-file", "--tls-private-key-file",
        "--pod-logs-dir", "--resolv-conf", "--cni-conf-dir", "--cni-bin-dir",
    ];

    /// <summary>A path that is empty, as from a shell's variable that is not set; null if there is none.</summary>
    public static string? FindEmpty(ParseResult flags) => PathsOf(flags)
        .Where(static path => string.IsNullOrWhiteSpace(path.Value) && !MayBeEmpty.Contains(path.Name))
        .Select(static path => $"{path.Name} takes a path, and got an empty one: is a variable not set?")
        .FirstOrDefault();

    /// <summary>A path that does not lead to what its option needs; null if there is none.</summary>
    public static string? FindUnusable(ParseResult flags) =>
        (from path in PathsOf(flags)
         let fault = path.Value.Length > 0 ? RuleOf(path.Name, flags)?.Invoke(path.Value) : null
         where fault is not null
         select $"{path.Name} takes {fault}").FirstOrDefault();

    /// <summary>A node with a token writes its kubeconfig itself.</summary>
    private static Func<string, string?>? RuleOf(string name, ParseResult flags) =>
        name == "--kubeconfig" && PathsOf(flags).Any(static path => path.Name == NodeAccessFlags.Bootstrap)
            ? FaultOfOptionalFile
        : name == "--container-runtime-endpoint" ? endpoint => MayWait(endpoint, flags) ? null : Rules[name](endpoint)
        : Rules.GetValueOrDefault(name);

    /// <summary>A machine waits for a runtime that was checked before: at its last start, or when installed.</summary>
    private static bool MayWait(string runtime, ParseResult flags) => Systemd.IsService || PathsOf(flags).Any(
        path => path.Name is "--data-dir" or "--root-dir" && ContainerRuntimes.IsKnown(runtime, path.Value));

    private static IEnumerable<(string Name, string Value)> PathsOf(ParseResult flags)
    {
        foreach (SymbolResult given in flags.CommandResult.Children)
        {
            if (given is OptionResult option && Rules.ContainsKey(option.Option.Name)
                && option.GetValueOrDefault<string?>() is { } value)
            {
                yield return (option.Option.Name, value);
            }
            else if (given is ArgumentResult { Tokens: [var token] } argument
                && PathArguments.Contains(argument.Argument.Name))
            {
                yield return ($"<{argument.Argument.Name}>", token.Value);
            }
        }
    }

    private static string? FaultOfDirectory(string path)
    {
        string? nearest = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        while (nearest is not null && !Path.Exists(nearest))
        {
            nearest = Path.GetDirectoryName(nearest);
        }

        return File.Exists(nearest)
            ? $"a directory, and {nearest} is a file: name a directory, or a path where one can be made"
            : null;
    }

    private static string? FaultOfFile(string path)
    {
        if (Directory.Exists(path))
        {
            return $"a file, and {Path.GetFullPath(path)} is a directory: name the file in it";
        }

        return File.Exists(path)
            ? null
            : $"a file, and this user finds none at {Path.GetFullPath(path)}: correct the path, or create the file";
    }

    private static string? FaultOfOptionalFile(string path) => Path.Exists(path) ? FaultOfFile(path) : null;

    private static string? FaultOfRuntime(string endpoint)
    {
        string found = ContainerRuntimes.FaultOfSocket(ContainerRuntimes.PathOf(endpoint));
        return found.Length == 0
            ? null
            : $"the socket of a container runtime, and {found}: start the runtime, or name its socket "
                + $"(usually {string.Join(" or ", ContainerRuntimes.DefaultSockets.Take(2))})";
    }

    private static string? FaultOfCloud(string path)
    {
        try
        {
            _ = CloudFile.Read(path);
            return null;
        }
        catch (IOException exception)
        {
            return FaultOfFile(path) ?? $"a list of machines in JSON: {exception.GetBaseException().Message}";
        }
    }
}

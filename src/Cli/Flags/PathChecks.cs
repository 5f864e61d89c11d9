using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Hosting.Cloud;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Scheduling;

namespace Keelson.Cli.Flags;

/// <summary>
/// Checks the paths of a command before anything starts, while it is still known which option named them. An option
/// means the same in every command that has it, so the rules go by name.
/// </summary>
internal static class PathChecks
{
    private static readonly Dictionary<string, Func<string, string?>> Rules = new()
    {
        ["--data-dir"] = ValidateDirectory,
        ["--cert-dir"] = ValidateDirectory,
        ["--assets-dir"] = ValidateDirectory,
        ["--manifests-dir"] = ValidateDirectory,
        ["--images-dir"] = ValidateDirectory,
        ["--registry-hosts-dir"] = ValidateDirectory,
        ["--backup-dir"] = ValidateDirectory,
        [S3Flags.KeyFile] = ValidateFile,
        [S3Flags.CredentialsFile] = ValidateFile,
        ["--root-dir"] = ValidateDirectory,
        ["--pod-logs-dir"] = ValidateDirectory,
        ["--cni-conf-dir"] = ValidateDirectory,
        ["--cni-bin-dir"] = ValidateDirectory,
        ["--resolv-conf"] = ValidateFile,
        ["--container-runtime-endpoint"] = ValidateRuntime,
        ["--cloud-config"] = ValidateCloud,
        ["--scheduler-config"] = ValidateScheduler,
        ["--kubeconfig"] = ValidateFile,
        [NodeAccessFlags.Bootstrap] = ValidateOptionalFile,
        ["--token-auth-file"] = ValidateFile,
        ["--authentication-config"] = ValidateFile,
        ["--authentication-token-webhook-config-file"] = ValidateFile,
        ["--authorization-config"] = ValidateFile,
        ["--authorization-webhook-config-file"] = ValidateFile,
        ["--oidc-ca-file"] = ValidateFile,
        ["--requestheader-client-ca-file"] = ValidateFile,
        ["--audit-policy-file"] = ValidateFile,
        ["--audit-webhook-config-file"] = ValidateFile,
        ["--audit-log-path"] = static path => Directory.Exists(path) ? ValidateFile(path) : null,
        [EncryptionFlags.FileFlag] = ValidateFile,
        ["--root-ca-file"] = ValidateFile,
        ["--client-ca-file"] = ValidateFile,
        ["--service-account-private-key-file"] = ValidateFile,
        ["--cluster-signing-cert-file"] = ValidateFile,
        ["--cluster-signing-key-file"] = ValidateFile,
        ["--cluster-signing-kube-apiserver-client-cert-file"] = ValidateFile,
        ["--cluster-signing-kube-apiserver-client-key-file"] = ValidateFile,
        ["--cluster-signing-kubelet-client-cert-file"] = ValidateFile,
        ["--cluster-signing-kubelet-client-key-file"] = ValidateFile,
        ["--cluster-signing-kubelet-serving-cert-file"] = ValidateFile,
        ["--cluster-signing-kubelet-serving-key-file"] = ValidateFile,
        ["--cluster-signing-legacy-unknown-cert-file"] = ValidateFile,
        ["--cluster-signing-legacy-unknown-key-file"] = ValidateFile,
        ["--tls-cert-file"] = ValidateFile,
        ["--tls-private-key-file"] = ValidateFile,
        ["--admission-control-config-file"] = ValidateFile,
        ["--service-account-signing-key-file"] = ValidateFile,
        ["--kubelet-certificate-authority"] = ValidateFile,
        ["--kubelet-client-certificate"] = ValidateFile,
        ["--kubelet-client-key"] = ValidateFile,
        ["--proxy-client-cert-file"] = ValidateFile,
        ["--proxy-client-key-file"] = ValidateFile,
        ["--etcd-cafile"] = ValidateFile,
        ["--etcd-certfile"] = ValidateFile,
        ["--etcd-keyfile"] = ValidateFile,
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
         where path.Value.Length > 0
         let error = RuleOf(path.Name, flags)?.Invoke(path.Value)
         select AbsolutePaths.FindUnexpanded(path.Name, path.Value, ".")
            ?? (error is null ? null : $"{path.Name} takes {error}")).FirstOrDefault(static error => error is not null);

    /// <summary>A node with a token writes its kubeconfig itself.</summary>
    private static Func<string, string?>? RuleOf(string name, ParseResult flags) =>
        name == "--kubeconfig" && PathsOf(flags).Any(static path => path.Name == NodeAccessFlags.Bootstrap)
            ? ValidateOptionalFile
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

    private static string? ValidateDirectory(string path)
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

    private static string? ValidateFile(string path)
    {
        if (Directory.Exists(path))
        {
            return $"a file, and {Path.GetFullPath(path)} is a directory: name the file in it";
        }

        return File.Exists(path)
            ? null
            : $"a file, and this user finds none at {Path.GetFullPath(path)}: correct the path, or create the file";
    }

    private static string? ValidateOptionalFile(string path) => Path.Exists(path) ? ValidateFile(path) : null;

    private static string? ValidateRuntime(string endpoint)
    {
        string found = ContainerRuntimes.ValidateSocket(ContainerRuntimes.PathOf(endpoint));
        return found.Length == 0
            ? null
            : $"the socket of a container runtime, and {found}: start the runtime, or name its socket "
                + $"(usually {string.Join(" or ", ContainerRuntimes.DefaultSockets.Take(2))})";
    }

    private static string? ValidateScheduler(string path)
    {
        try
        {
            _ = SchedulerSetup.Read(path);
            return null;
        }
        catch (FormatException exception)
        {
            return ValidateFile(path) ?? $"a valid KubeSchedulerConfiguration: {exception.Message}";
        }
    }

    private static string? ValidateCloud(string path)
    {
        try
        {
            _ = CloudFile.Read(path);
            return null;
        }
        catch (IOException exception)
        {
            return ValidateFile(path) ?? $"a list of machines in JSON: {exception.GetBaseException().Message}";
        }
    }
}

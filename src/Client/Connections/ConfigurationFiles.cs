namespace Keelson.Client.Connections;

/// <summary>Finds out from files and environment where the server is.</summary>
internal static class ConfigurationFiles
{
    /// <summary>Where a node puts what its pods need to reach the API server.</summary>
    public const string ServiceAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <param name="path">
    /// Null for the files in KUBECONFIG, or else ~/.kube/config, or else the pod's service account, as kubectl does.
    /// </param>
    /// <param name="context">Null for the current one.</param>
    /// <exception cref="FormatException">A file has a mistake, or there is none.</exception>
    public static ServerAccess ReadKubeconfig(string? path, string? context) =>
        ReadKubeconfig(path, context, Environment.GetEnvironmentVariable, ServiceAccountFolder);

    /// <summary>Reads the kubeconfig with the given environment variables and service account folder.</summary>
    public static ServerAccess ReadKubeconfig(
        string? path, string? context, Func<string, string?> environment, string folder)
    {
        if (path is "")
        {
            throw new FormatException("the path of the kubeconfig is empty: name a file, or none for the usual ones");
        }

        List<string> files = path is null ? [.. FindDefaults(environment("KUBECONFIG"))] : [path];
        if (files is [] && string.IsNullOrEmpty(context) && IsInPod(environment, folder))
        {
            return ReadInCluster(environment, folder);
        }

        return Load(new Kubeconfig(), files).Resolve(context ?? "");
    }

    /// <summary>The full paths and the context that these choose now. A pod's service account has neither.</summary>
    public static (string[] Files, string? Context) Locate(string? path, string? context)
    {
        List<string> files =
            path is null ? [.. FindDefaults(Environment.GetEnvironmentVariable("KUBECONFIG"))] : [path];
        return ([.. files.Select(Path.GetFullPath)], Load(new Kubeconfig(), files).ChooseContext(context ?? ""));
    }

    /// <summary>Whether the environment names a cluster, even by a file that is missing.</summary>
    public static bool HasDefault() =>
        Environment.GetEnvironmentVariable("KUBECONFIG") is { Length: > 0 } || FindDefaults(null).Any()
        || IsInPod(Environment.GetEnvironmentVariable, ServiceAccountFolder);

    /// <inheritdoc cref="Kubeconfig.IsForWebhook"/>
    public static ServerAccess ReadWebhook(string path) => path.Length > 0
        ? Load(new Kubeconfig { IsForWebhook = true }, [path]).Resolve("")
        : throw new FormatException("the path of the webhook's kubeconfig is empty");

    private static Kubeconfig Load(Kubeconfig config, List<string> files)
    {
        foreach (string file in files)
        {
            try
            {
                config.Add(File.ReadAllText(file), Path.GetDirectoryName(Path.GetFullPath(file))!);
            }
            catch (FormatException exception)
            {
                throw new FormatException($"error loading config file \"{file}\": {exception.Message}", exception);
            }
        }

        return config;
    }

    /// <param name="environment">The value of a variable.</param>
    /// <param name="folder">Has the files "token" and "ca.crt".</param>
    /// <exception cref="InvalidOperationException">The program does not run in a pod.</exception>
    public static ServerAccess ReadInCluster(Func<string, string?> environment, string folder)
    {
        string? host = environment("KUBERNETES_SERVICE_HOST");
        string? port = environment("KUBERNETES_SERVICE_PORT");
        if (string.IsNullOrEmpty(host) || string.IsNullOrEmpty(port))
        {
            throw new InvalidOperationException(
                "unable to load in-cluster configuration, "
                + "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined");
        }

        string namespaceFile = Path.Combine(folder, "namespace");
        return new ServerAccess
        {
            Server = new UriBuilder(Uri.UriSchemeHttps, host, int.Parse(port, CultureInfo.InvariantCulture)).Uri,
            Namespace = File.Exists(namespaceFile) ? File.ReadAllText(namespaceFile).Trim() : "",
            CABundle = PemSource.Read(Path.Combine(folder, "ca.crt")),
            TokenFile = Path.Combine(folder, "token"),
        };
    }

    private static bool IsInPod(Func<string, string?> environment, string folder) =>
        !string.IsNullOrEmpty(environment("KUBERNETES_SERVICE_HOST"))
        && !string.IsNullOrEmpty(environment("KUBERNETES_SERVICE_PORT"))
        && File.Exists(Path.Combine(folder, "token"));

    private static IEnumerable<string> FindDefaults(string? listed)
    {
        string own = Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".kube", "config");
        return (string.IsNullOrEmpty(listed) ? [own] : listed.Split(':', StringSplitOptions.RemoveEmptyEntries))
            .Where(File.Exists);
    }
}

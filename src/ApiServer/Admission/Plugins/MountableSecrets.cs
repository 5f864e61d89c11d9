using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// A service account can limit the secrets that its pods may use to those that it lists (kubernetes,
/// plugin/pkg/admission/serviceaccount: limitSecretReferences).
/// </summary>
internal static class MountableSecrets
{
    private const string Annotation = "kubernetes.io/enforce-mountable-secrets";

    /// <summary>Returns what is wrong with a new pod, or null.</summary>
    public static string? Check(PodSpec spec, ServiceAccount account) =>
        IsEnforced(account) ? FindUnlisted(NamesIn(spec), account) ?? CheckPullSecrets(spec, account) : null;

    /// <summary>Checks the secrets for the containers that are added to a running pod.</summary>
    public static string? CheckEphemeral(PodSpec spec, ServiceAccount account) => !IsEnforced(account)
        ? null
        : FindUnlisted(
            (spec.EphemeralContainers ?? [])
                .SelectMany(static container =>
                    InVariables($"ephemeral container {container.Name}", container.Env, container.EnvFrom)),
            account);

    private static bool IsEnforced(ServiceAccount account) =>
        GoBoolean.Parse(account.Metadata.Annotations?.GetValueOrDefault(Annotation)) == true;

    private static string? FindUnlisted(IEnumerable<(string Place, string Name)> used, ServiceAccount account)
    {
        HashSet<string> mountable = [.. (account.Secrets ?? []).Select(static secret => secret.Name)];
        foreach ((string field, string name) in used)
        {
            if (!mountable.Contains(name))
            {
                return $"{field}=\"{name}\" is not allowed because service account {account.Metadata.Name} does not "
                    + "reference that secret";
            }
        }

        return null;
    }

    private static string? CheckPullSecrets(PodSpec spec, ServiceAccount account)
    {
        HashSet<string> pullSecrets = [.. (account.ImagePullSecrets ?? []).Select(static secret => secret.Name)];
        int index = spec.ImagePullSecrets?.FindIndex(secret => !pullSecrets.Contains(secret.Name)) ?? -1;
        return index < 0 ? null
            : $"imagePullSecrets[{index}].name=\"{spec.ImagePullSecrets![index].Name}\" is not allowed because service "
                + $"account {account.Metadata.Name} does not reference that imagePullSecret";
    }

    /// <summary>The secrets that volumes and environment variables use, each with the field that names it.</summary>
    private static IEnumerable<(string Place, string Name)> NamesIn(PodSpec spec) =>
    [
        .. from volume in spec.Volumes ?? []
           where volume.Secret is not null
           select ("volume with secret.secretName", volume.Secret!.SecretName),
        .. InVariables(spec.InitContainers, "init container"),
        .. InVariables(spec.Containers, "container"),
    ];

    private static IEnumerable<(string Place, string Name)> InVariables(List<Container>? containers, string role) =>
        (containers ?? [])
            .SelectMany(container => InVariables($"{role} {container.Name}", container.Env, container.EnvFrom));

    private static IEnumerable<(string Place, string Name)> InVariables(
        string container, List<EnvVar>? variables, List<EnvFromSource>? sources) =>
    [
        .. from variable in variables ?? []
           where variable.ValueFrom?.SecretKeyRef is not null
           select ($"{container} with envVar {variable.Name} referencing secret.secretName",
               variable.ValueFrom!.SecretKeyRef!.Name),
        .. from source in sources ?? []
           where source.SecretRef is not null
           select ($"{container} with envFrom referencing secret.secretName", source.SecretRef!.Name),
    ];
}

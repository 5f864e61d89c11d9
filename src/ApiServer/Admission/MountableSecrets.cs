using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission;

/// <summary>
/// A service account can limit the secrets that its pods may use to those that it lists (kubernetes,
/// plugin/pkg/admission/serviceaccount: limitSecretReferences).
/// </summary>
internal static class MountableSecrets
{
    private const string Annotation = "kubernetes.io/enforce-mountable-secrets";

    /// <summary>Returns what is wrong, or null.</summary>
    public static string? Check(PodSpec spec, ServiceAccount account)
    {
        if (account.Metadata.Annotations?.GetValueOrDefault(Annotation) != "true")
        {
            return null;
        }

        HashSet<string> mountable = [.. (account.Secrets ?? []).Select(static secret => secret.Name)];
        foreach ((string field, string name) in NamesIn(spec))
        {
            if (!mountable.Contains(name))
            {
                return $"{field}=\"{name}\" is not allowed because service account {account.Metadata.Name} does not "
                    + "reference that secret";
            }
        }

        HashSet<string> pullSecrets = [.. (account.ImagePullSecrets ?? []).Select(static secret => secret.Name)];
        int index = spec.ImagePullSecrets?.FindIndex(secret => !pullSecrets.Contains(secret.Name)) ?? -1;
        return index < 0 ? null
            : $"imagePullSecrets[{index}].name=\"{spec.ImagePullSecrets![index].Name}\" is not allowed because service "
                + $"account {account.Metadata.Name} does not reference that imagePullSecret";
    }

    /// <summary>The secrets that volumes and environment variables use, each with the field that names it.</summary>
    public static IEnumerable<(string Place, string Name)> NamesIn(PodSpec spec) =>
    [
        .. from volume in spec.Volumes ?? []
           where volume.Secret is not null
           select ("volume with secret.secretName", volume.Secret!.SecretName),
        .. InVariables(spec.InitContainers, "init container"),
        .. InVariables(spec.Containers, "container"),
    ];

    private static IEnumerable<(string Place, string Name)> InVariables(List<Container>? containers, string role) =>
        from container in containers ?? []
        from variable in container.Env ?? []
        where variable.ValueFrom?.SecretKeyRef is not null
        select ($"{role} {container.Name} with envVar {variable.Name} referencing secret.secretName",
            variable.ValueFrom!.SecretKeyRef!.Name);
}

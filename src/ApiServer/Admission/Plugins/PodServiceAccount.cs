using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Every pod runs as a service account: containers get its token, and the pod its secrets for image registries
/// (kubernetes, plugin/pkg/admission/serviceaccount).
/// </summary>
internal sealed class PodServiceAccount(ObjectStorage storage, RandomNames names) : PodPlugin, IAdmissionPlugin
{
    private const string DefaultAccount = "default";
    private const string VolumePrefix = "kube-api-access-";
    private const string MountPath = "/var/run/secrets/kubernetes.io/serviceaccount";

    private const int FileMode = 0x1A4; // 0644

    /// <summary>
    /// A controller creates it in each namespace. Until then pods are admitted as if it were there, so that the API
    /// works without controllers too.
    /// </summary>
    private static readonly ServiceAccount Missing = new();

    private readonly ObjectLookup<ServiceAccount> _accounts = new(storage);

    ValueTask<StatusError?> IAdmissionPlugin.ValidateAsync(AdmissionRequest request) =>
        request is { Value: Pod pod, Write.Subresource: "ephemeralcontainers" }
            ? CheckEphemeralAsync(pod, request)
            : default;

    protected override async ValueTask<StatusError?> CreateAsync(Pod pod, AdmissionRequest request)
    {
        if (IsMirror(pod))
        {
            return CheckMirror(pod);
        }

        PodSpec spec = pod.Spec;
        ApiResult<ServiceAccount> found = await FindAsync(pod, request);
        if (!found.IsOK)
        {
            return found.Error;
        }

        ServiceAccount account = found.Value;
        spec.ServiceAccountName = spec.ServiceAccount = AccountOf(pod);
        if (spec.AutomountServiceAccountToken ?? account.AutomountServiceAccountToken ?? true)
        {
            MountToken(spec, (request.PreviousValue as Pod)?.Spec);
        }

        if (spec.ImagePullSecrets is not { Count: > 0 })
        {
            spec.ImagePullSecrets = account.ImagePullSecrets?.ConvertAll(static reference => reference.Clone());
        }

        return MountableSecrets.Check(spec, account) is { } error ? Refuse(pod, error) : null;
    }

    private static StatusError? CheckMirror(Pod pod) =>
        pod.Spec.ServiceAccountName.Length > 0 ? Refuse(pod, "a mirror pod may not reference service accounts")
        : PodObjects.SecretsOf(pod.Spec).Any() ? Refuse(pod, "a mirror pod may not reference secrets")
        : NodeTokenRules.AudiencesOf(pod).Any()
            ? Refuse(pod, "a mirror pod may not use ServiceAccountToken volume projections")
        : null;

    private static string AccountOf(Pod pod) =>
        pod.Spec.ServiceAccountName.Length > 0 ? pod.Spec.ServiceAccountName : DefaultAccount;

    private static Volume? TokenVolumeOf(PodSpec? spec) =>
        spec?.Volumes?.Find(static volume => volume.Name.StartsWith(VolumePrefix, StringComparison.Ordinal));

    private async ValueTask<ApiResult<ServiceAccount>> FindAsync(Pod pod, AdmissionRequest request)
    {
        (string ns, string name) = (request.Write.Namespace, AccountOf(pod));
        StatusError Fail(string why) => Refuse(pod, $"error looking up service account {ns}/{name}: {why}");
        if (Names.FaultsOfPathSegment(name) is { Count: > 0 } errors)
        {
            return Fail($"invalid resource name \"{name}\": [{string.Join(' ', errors)}]");
        }

        ApiResult<Found<ServiceAccount>> found = await _accounts.FindAsync(request, ns, name);
        return !found.IsOK ? found.Error
            : (found.Value.Value ?? (name == DefaultAccount ? Missing : null)) is { } account ? account
            : Fail($"serviceaccount \"{name}\" not found");
    }

    private async ValueTask<StatusError?> CheckEphemeralAsync(Pod pod, AdmissionRequest request)
    {
        ApiResult<ServiceAccount> found = await FindAsync(pod, request);
        return !found.IsOK ? found.Error
            : MountableSecrets.CheckEphemeral(pod.Spec, found.Value) is { } error ? Refuse(pod, error)
            : null;
    }

    /// <summary>Containers that have something else at the path keep it.</summary>
    private void MountToken(PodSpec spec, PodSpec? earlier)
    {
        Volume? volume = TokenVolumeOf(spec);
        string name = (volume ?? TokenVolumeOf(earlier))?.Name ?? names.Generate(VolumePrefix);
        bool isNeeded = false;
        foreach (Container container in (spec.InitContainers ?? []).Concat(spec.Containers ?? []))
        {
            container.VolumeMounts ??= [];
            if (!container.VolumeMounts.Exists(static mount => mount.MountPath == MountPath))
            {
                container.VolumeMounts.Add(new VolumeMount { Name = name, ReadOnly = true, MountPath = MountPath });
                isNeeded = true;
            }
        }

        if (volume is null && isNeeded)
        {
            (spec.Volumes ??= []).Add(new Volume { Name = name, Projected = DescribeAccess() });
        }
    }

    /// <summary>All that a client in the pod needs: the token, the server's certificates, its namespace.</summary>
    private static ProjectedVolumeSource DescribeAccess() => new()
    {
        DefaultMode = FileMode,
        Sources =
        [
            new VolumeProjection
            {
                ServiceAccountToken = new ServiceAccountTokenProjection
                {
                    ExpirationSeconds = PodTokens.Seconds,
                    Path = "token",
                },
            },
            new VolumeProjection
            {
                ConfigMap = new ConfigMapProjection
                {
                    Name = "kube-root-ca.crt",
                    Items = [new KeyToPath { Key = "ca.crt", Path = "ca.crt" }],
                },
            },
            new VolumeProjection
            {
                DownwardAPI = new DownwardAPIProjection
                {
                    Items =
                    [
                        new DownwardAPIVolumeFile
                        {
                            Path = "namespace",
                            FieldRef = new ObjectFieldSelector
                            {
                                ApiVersion = "v1",
                                FieldPath = "metadata.namespace",
                            },
                        },
                    ],
                },
            },
        ],
    };
}

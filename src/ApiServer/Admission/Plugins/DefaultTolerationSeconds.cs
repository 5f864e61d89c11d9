using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// A pod stays for some minutes on a node that does not respond, unless it says otherwise (kubernetes,
/// plugin/pkg/admission/defaulttolerationseconds).
/// </summary>
internal sealed class DefaultTolerationSeconds(AdmissionOptions options) : PodPlugin
{
    public const string NotReady = "node.kubernetes.io/not-ready";

    private const string NoExecute = "NoExecute";

    private static readonly string[] Conditions = [NotReady, "node.kubernetes.io/unreachable"];

    protected override ValueTask<StatusError?> CreateAsync(Pod pod, AdmissionRequest request) => new(Complete(pod));

    protected override StatusError? Update(Pod pod, Pod before) => Complete(pod);

    private StatusError? Complete(Pod pod)
    {
        string[] missing =
        [
            .. Conditions.Where(condition => pod.Spec.Tolerations?.Exists(own => Covers(own, condition)) != true),
        ];
        foreach (string condition in missing)
        {
            (pod.Spec.Tolerations ??= []).Add(new Toleration
            {
                Key = condition,
                Operator = "Exists",
                Effect = NoExecute,
                TolerationSeconds = condition == NotReady ? options.NotReadySeconds : options.UnreachableSeconds,
            });
        }

        return null;
    }

    private static bool Covers(Toleration toleration, string condition) =>
        (toleration.Key.Length == 0 || toleration.Key == condition)
        && (toleration.Effect.Length == 0 || toleration.Effect == NoExecute);
}

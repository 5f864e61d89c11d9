using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Keeps pods off a new node until the node controller has seen that it is ready (kubernetes,
/// plugin/pkg/admission/nodetaint).
/// </summary>
internal sealed class TaintNodesByCondition : IAdmissionPlugin
{
    private const string Effect = "NoSchedule";

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (request is { IsCreate: true, Value: Node { Spec: var spec } }
            && spec.Taints?.Exists(static taint => taint is { Key: DefaultTolerationSeconds.NotReady, Effect: Effect })
                != true)
        {
            (spec.Taints ??= []).Add(new Taint { Key = DefaultTolerationSeconds.NotReady, Effect = Effect });
        }

        return default;
    }
}

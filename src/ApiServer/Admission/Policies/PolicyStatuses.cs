using System.Threading.Channels;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// Writes the result of type checking into the status of each new generation of a policy. Upstream has a controller for
/// that (kubernetes, pkg/controller/validatingadmissionpolicystatus); here the server has the schemas at hand.
/// </summary>
internal sealed class PolicyStatuses
{
    private readonly MatchServices _services;
    private readonly ObjectCache<ValidatingAdmissionPolicy> _policies;
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);

    public PolicyStatuses(MatchServices services, ObjectCache<ValidatingAdmissionPolicy> policies)
    {
        (_services, _policies) = (services, policies);
        policies.Changed += Wake;
    }

    public async Task RunAsync(ObjectWriter writer, CancellationToken stop)
    {
        // ReadAllAsync would leave the simulator's scheduler.
        while (await _wake.Reader.WaitToReadAsync(stop) && _wake.Reader.TryRead(out _))
        {
            bool isDone = true;
            foreach (ValidatingAdmissionPolicy policy in _policies.In("").Where(IsUnchecked))
            {
                isDone &= await WriteAsync(policy.Metadata.Name, writer, stop);
            }

            if (!isDone)
            {
                await Task.Delay(RetryDelays.AfterLastingFailure, _services.Time, stop);
                Wake();
            }
        }
    }

    private static bool IsUnchecked(ValidatingAdmissionPolicy policy) =>
        policy.Status.ObservedGeneration < policy.Metadata.Generation;

    private void Wake() => _wake.Writer.TryWrite(true);

    private async Task<bool> WriteAsync(string name, ObjectWriter writer, CancellationToken stop)
    {
        ApiResult<WriteResult> written = await writer.UpdateAsync(
            stored =>
            {
                var policy = (ValidatingAdmissionPolicy)stored.Clone();
                if (IsUnchecked(policy))
                {
                    policy.Status.ObservedGeneration = policy.Metadata.Generation;
                    policy.Status.TypeChecking = new() { ExpressionWarnings = TypeChecks.Of(policy.Spec, _services) };
                }

                return policy;
            },
            new WriteRequest(_services.Kinds.Current.Find(ValidatingAdmissionPolicy.Definition), "", name)
            {
                Subresource = "status",
                User = UserInfo.Server,
                Cancellation = stop,
            });
        return written.IsOK || written.Error.Reason == "NotFound";
    }
}

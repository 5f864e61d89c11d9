using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.ApiServer.Admission.Mutations;

/// <summary>The MutatingAdmissionPolicies that are in force.</summary>
internal sealed class MutationAdmission
{
    private readonly MatchServices _services;
    private volatile BoundMutation[] _bound = [];

    public MutationAdmission(MatchServices services)
    {
        _services = services;
        Policies = new(services.Storage, services.Time, services.Logger.ObjectUnreadable);
        Bindings = new(services.Storage, services.Time, services.Logger.ObjectUnreadable);
        Policies.Changed += Follow;
        Bindings.Changed += Follow;
    }

    public ObjectCache<MutatingAdmissionPolicy> Policies { get; }

    public ObjectCache<MutatingAdmissionPolicyBinding> Bindings { get; }

    public bool IsEmpty => _bound.Length == 0;

    /// <summary>Runs one round of mutations. A deletion has no object to change.</summary>
    public ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes, MutationRounds rounds) =>
        IsEmpty
            || attributes.Value is null ? default : new MutationPass(attributes, _services, rounds).RunAsync(_bound);

    private void Follow()
    {
        var known = _bound.ToDictionary(static policy => policy.Policy, static policy => policy.Compiled);
        var bindings = Bindings.In("").ToLookup(
            static binding => binding.Spec.PolicyName,
            static binding => (binding, RequestFilter.Of(binding.Spec.MatchResources)));
        _bound =
        [
            .. from policy in Policies.In("")
               where bindings.Contains(policy.Metadata.Name)
               let compiled = known.GetValueOrDefault(policy) ?? new(() => new MutatingPolicy(policy.Spec))
               select new BoundMutation(policy, compiled, [.. bindings[policy.Metadata.Name]]),
        ];
    }
}

using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Admission.Mutations;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Admission.Policies;
using Keelson.ApiServer.Admission.Webhooks;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>
/// The admission that users add, in upstream's order: mutating policies and webhooks, then validating ones. None of
/// them sees the objects that configure them, so an administrator can always remove one that is broken.
/// </summary>
internal sealed class DynamicAdmission : IAdmissionPlugin, IAttributesAdmission
{
    private const string MutatingPlugin = "MutatingAdmissionWebhook";
    private const string MutationPlugin = "MutatingAdmissionPolicy";
    private const string PolicyPlugin = "ValidatingAdmissionPolicy";
    private const string ValidatingPlugin = "ValidatingAdmissionWebhook";

    private readonly MatchServices _services;
    private readonly WebhookEvents _events;
    private readonly WebhookAdmission _webhooks;
    private readonly PolicyAdmission _policies;
    private readonly MutationAdmission _mutations;
    private readonly PolicyStatuses _statuses;
    private readonly (bool Mutations, bool Mutating, bool Policies, bool Validating) _runs;
    private AdmissionChain _builtIn = new([]);

    public DynamicAdmission(MatchServices services, WebhookCaller caller, RandomNames names, AdmissionFile file)
    {
        _services = services;
        _events = new WebhookEvents(services, names);
        _webhooks = new WebhookAdmission(services, new WebhookCalls(services, caller, names, _events)
        {
            MutatingUsers = file.ReadUsers(MutatingPlugin),
            ValidatingUsers = file.ReadUsers(ValidatingPlugin),
        });
        AdmissionOptions options = file.Options;
        _runs = (
            options.Runs(MutationPlugin), options.Runs(MutatingPlugin), options.Runs(PolicyPlugin),
            options.Runs(ValidatingPlugin));
        _mutations = new MutationAdmission(services);
        _policies = new PolicyAdmission(services);
        _statuses = new PolicyStatuses(services, _policies.Policies);
    }

    /// <inheritdoc cref="ApiServerOptions.ChecksPolicyTypes"/>
    public bool ChecksTypes { get; init; }

    public ICacheListener Listener => new CacheListeners(
        _webhooks.Mutating.Cache, _webhooks.Validating.Cache, _policies.Policies, _policies.Bindings,
        _mutations.Policies, _mutations.Bindings);

    public IWriteObserver[] Observers =>
    [
        _webhooks.Mutating.Cache, _webhooks.Validating.Cache, _policies.Policies, _policies.Bindings,
        _mutations.Policies, _mutations.Bindings,
    ];

    public bool IsEmpty => !Mutates && !Validates;

    private bool Mutates => _webhooks.Mutating.All.Length > 0 || !_mutations.IsEmpty;

    private bool Validates => _webhooks.Validating.All.Length > 0 || !_policies.IsEmpty;

    /// <param name="builtIn">The plugins that come first, and again after a webhook has changed the object.</param>
    /// <returns>Those, followed by this one's.</returns>
    public IAdmissionPlugin[] After(IAdmissionPlugin[] builtIn)
    {
        _builtIn = new AdmissionChain(builtIn);
        var access = new ParameterAccess(_services, _policies.Policies, _mutations.Policies);
        return [.. builtIn, access, this, new DuplicateOwnerReferences()];
    }

    public Task RunAsync(ObjectWriter writer, ServerLoops loops) => Task.WhenAll(
        loops.RunAsync(stop => _events.RunAsync(writer, stop)),
        ChecksTypes ? loops.RunAsync(stop => _statuses.RunAsync(writer, stop)) : Task.CompletedTask);

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        Mutates && Submit(request) is { } attributes ? MutateAsync(attributes) : default;

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        Validates && Submit(request) is { } attributes ? ValidateAsync(attributes) : default;

    ValueTask<StatusError?> IAttributesAdmission.MutateAsync(AdmissionAttributes attributes) =>
        Mutates ? MutateAsync(attributes) : default;

    ValueTask<StatusError?> IAttributesAdmission.ValidateAsync(AdmissionAttributes attributes) =>
        Validates ? ValidateAsync(attributes) : default;

    private static AdmissionAttributes? Submit(AdmissionRequest request) =>
        request.Write.PathKind.Group == ValidatingAdmissionPolicy.Definition.Group
            ? null
            : AdmissionAttributes.Of(request);

    /// <summary>
    /// If anyone changes the object, there is a second round: the server's own plugins, then the policies and webhooks
    /// that ask for it and have not seen the object as it is.
    /// </summary>
    private async ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes)
    {
        var rounds = new MutationRounds();
        StatusError? refusal = await MutateAsync(attributes, rounds);
        if (refusal is not null || !rounds.HasChanged)
        {
            return refusal;
        }

        if (attributes.Attempt is { } attempt)
        {
            KubernetesObject left = attempt.Value.Clone();
            refusal = await _builtIn.MutateAsync(attempt);
            attributes.Value = attempt.Value;
            rounds.Record(reinvoked: null, hasChanged: !left.DeepEquals(attempt.Value));
        }

        rounds.Number = 1;
        return refusal ?? await MutateAsync(attributes, rounds);
    }

    private async ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes, MutationRounds rounds) =>
        (_runs.Mutations ? await _mutations.MutateAsync(attributes, rounds) : null)
        ?? (_runs.Mutating ? await _webhooks.MutateAsync(attributes, rounds) : null);

    private async ValueTask<StatusError?> ValidateAsync(AdmissionAttributes attributes)
    {
        var pass = new AdmissionPass(attributes, _services);
        StatusError? refusal = (_runs.Policies ? await _policies.ValidateAsync(pass) : null)
            ?? (_runs.Validating ? await _webhooks.ValidateAsync(pass) : null);
        if (refusal is not null && attributes.Attempt is { ReliesOnCache: true } attempt
            && await IsCurrentAsync(attempt))
        {
            attempt.MarkFinal();
        }

        return refusal;
    }

    /// <summary>
    /// Plugins may have completed the object from an outdated cache, which only another attempt would refresh.
    /// </summary>
    private async ValueTask<bool> IsCurrentAsync(AdmissionRequest attempt)
    {
        foreach ((ReadOnlyMemory<byte> key, Revision expected) in attempt.Guards)
        {
            ApiResult<KeyResult> read = await _services.Storage.ReadAsync(key, attempt.Write.Cancellation);
            if (!read.IsOK || (read.Value.Stored?.ModRevision ?? default) != expected)
            {
                return false;
            }
        }

        return true;
    }
}

using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Admission;

/// <summary>
/// Inspects every write of every kind before it is stored (apiserver, pkg/admission). Plugins can be called again for
/// the same write if a key that they required has changed.
/// </summary>
/// <remarks>
/// What a plugin may rely on:
/// <list type="bullet">
/// <item>In an attempt, all plugins mutate before any validates, in the order of the chain. A refusal ends it.</item>
/// <item>The attempt is stored only if <see cref="AdmissionRequest.Before"/> and all keys given to
/// <see cref="AdmissionRequest.Require"/> are unchanged, and in one transaction with what
/// <see cref="AdmissionRequest.Add"/> was given. Anything else that a plugin has read may be outdated by then.</item>
/// <item>Every attempt that reaches the plugins is stored or ends with <see cref="Abandon"/>. After a failure of the
/// store, an abandoned write may have been stored all the same.</item>
/// </list>
/// One instance serves all requests at the same time. Dry runs are admitted too, and must leave nothing behind.
/// </remarks>
internal interface IAdmissionPlugin
{
    /// <summary>
    /// Called before the kind's own rules are checked; may change the object. Returns null to let the write go on.
    /// </summary>
    ValueTask<StatusError?> MutateAsync(AdmissionRequest request) => default;

    /// <summary>
    /// For rules of a kind that read the store. Called once all plugins have mutated and a new object has its name; may
    /// change the object, but not replace it (apiserver, pkg/registry/generic/registry/store.go: BeginCreate).
    /// </summary>
    ValueTask<StatusError?> PrepareAsync(AdmissionRequest request) => default;

    /// <summary>
    /// Called after the kind's own rules; must not change the object. Returns null to let the write go on.
    /// </summary>
    ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => default;

    /// <summary>
    /// Called when an attempt ends and the store has not confirmed it: it was refused, lost to a concurrent write,
    /// changed nothing, was a dry run or failed. Every plugin is called, even one that the attempt did not reach.
    /// </summary>
    void Abandon(AdmissionRequest request)
    {
    }
}

using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;

namespace Keelson.ApiServer.Admission;

/// <summary>
/// Inspects every write of every kind before it is stored (apiserver, pkg/admission). Plugins can be called again for
/// the same write if a key that they required has changed.
/// </summary>
internal interface IAdmissionPlugin
{
    /// <summary>
    /// Called before the kind's own rules are checked; may change the object. Returns null to let the write go on.
    /// </summary>
    ValueTask<StatusError?> MutateAsync(AdmissionRequest request) => default;

    /// <summary>
    /// Called after the kind's own rules; must not change the object. Returns null to let the write go on.
    /// </summary>
    ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => default;

    /// <summary>
    /// Called after the write. Waits until it is in effect on this server, so that the client's next request sees that.
    /// </summary>
    ValueTask SettleAsync(WriteRequest write, Revision revision) => default;

    /// <summary>
    /// Called when an attempt ends and the store has not confirmed it: it was refused, came too late, changed nothing,
    /// was a dry run or failed. Every plugin hears it, also one that the attempt did not reach.
    /// </summary>
    void Abandon(AdmissionRequest request)
    {
    }
}

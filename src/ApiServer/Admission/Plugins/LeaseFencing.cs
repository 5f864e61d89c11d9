using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoordinationV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Fencing: refuses writes from a leader that has lost its lease. The lease is compared in the transaction of the
/// write, so this holds however long the leader pauses and however wrong the clocks are.
/// </summary>
internal sealed class LeaseFencing(ObjectStorage storage) : IAdmissionPlugin
{
    /// <summary>The header in which a leader sends its lease term.</summary>
    public const string Header = "Keelson-Lease-Term";

    private readonly ObjectLookup<Lease> _leases = new(storage);

    public async ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (request.Write.LeaseTerm is not { Length: > 0 } text)
        {
            return null;
        }

        // NAMESPACE/NAME TRANSITIONS HOLDER
        if (text.Split(' ', 3) is not [var lease, var number, var holder]
            || lease.Split('/') is not [var ns, var name]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int transitions))
        {
            return StatusErrors.BadRequest(
                $"{Header}: expected NAMESPACE/NAME TRANSITIONS HOLDER, found \"{text}\"");
        }

        ApiResult<Found<Lease>> found = await _leases.FindAsync(request, ns, name);
        if (!found.IsOK)
        {
            return found.Error;
        }

        LeaseSpec? spec = found.Value.Value?.Spec;
        return spec?.HolderIdentity == holder && (spec.LeaseTransitions ?? 0) == transitions
            ? null
            : StatusErrors.Conflict(
                request.Write.PathKind, request.Write.Name, $"{holder} no longer holds the lease {lease}");
    }
}

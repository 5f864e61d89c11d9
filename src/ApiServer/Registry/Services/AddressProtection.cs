using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// An IPAddress cannot be deleted while a service has the address, which could then be allocated twice. kube-apiserver
/// allows the deletion, and recreates the object a moment later.
/// </summary>
internal sealed class AddressProtection(StoredObjects<Service> services) : IAdmissionPlugin
{
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { IsDelete: true, Value: IPAddress value } ? CheckAsync(value, request.Write.Cancellation) : default;

    private async ValueTask<StatusError?> CheckAsync(IPAddress value, CancellationToken cancellation)
    {
        string address = value.Metadata.Name;
        foreach (string holder in AddressHolders.Of(value))
        {
            (string ns, string name) = AddressHolders.Split(holder);
            ApiResult<Found<Service>> found = await services.FindAsync(ns, name, cancellation);
            if (!found.IsOK)
            {
                return found.Error;
            }

            if (ServiceClaims.AddressesOf(found.Value.Value?.Spec).Exists(own => own.ToString() == address))
            {
                return StatusErrors.Forbidden(
                    value.Kind.Group, value.Kind.Plural, address, $"the service {holder} has this address");
            }
        }

        return null;
    }
}
